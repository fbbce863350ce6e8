namespace KRaftSharp.Log.Remote;

/// <summary>The bytes of an object to write. A store can read them in any order, and more than once.</summary>
public interface IObjectContent
{
    long Length { get; }

    /// <summary>Fills the buffer. It can wait for a disk, so a store calls it apart from the writer's thread.</summary>
    void Read(long position, Span<byte> buffer);
}
