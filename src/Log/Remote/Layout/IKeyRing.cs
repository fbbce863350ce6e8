namespace KRaftSharp.Log.Remote.Layout;

/// <summary>The key pairs that protect the data keys of encrypted segments. Thread-safe.</summary>
public interface IKeyRing
{
    /// <summary>The key pair for new segments. Null if they are not encrypted.</summary>
    string? ActiveId { get; }

    /// <summary>Encrypts a data key with the active key pair.</summary>
    byte[] Wrap(byte[] dataKey);

    /// <summary>Decrypts a data key. Returns null if there is no key pair with this id.</summary>
    /// <exception cref="InvalidDataException">The key pair does not fit.</exception>
    byte[]? Unwrap(string id, byte[] wrapped);
}
