namespace KRaftSharp.Log.Storage;

/// <summary>A failed file operation. As a rule, the file's owner goes offline and does not retry. Some callers handle a
/// <see cref="Kind"/> that is no failure of the disk, such as a missing file or a lack of space.</summary>
public sealed class StorageException : IOException
{
    public StorageException(string message)
        : base(message)
    {
    }

    public StorageException(StorageErrorKind kind, string path, Exception? innerException = null)
        : base($"{kind}: {path}: {innerException?.Message ?? "failed"}", innerException)
    {
        Kind = kind;
        Path = path;
    }

    public StorageErrorKind Kind { get; }

    public string Path { get; } = "";

    public override string Message => Remedy is null ? base.Message : $"{base.Message.TrimEnd('.')}. {Remedy}";

    internal string? Remedy { get; init; }
}
