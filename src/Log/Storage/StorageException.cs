namespace KRaftSharp.Log.Storage;

/// <summary>A disk failure. The file's owner takes it offline and never retries.</summary>
public sealed class StorageException : IOException
{
    public StorageException()
    {
    }

    public StorageException(string message)
        : base(message)
    {
    }

    public StorageException(string message, Exception innerException)
        : base(message, innerException)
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
