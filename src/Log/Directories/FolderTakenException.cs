namespace KRaftSharp.Log.Directories;

/// <summary>The folder that a log needs belongs to another log, or must wait for inodes. The disk has not
/// failed.</summary>
public sealed class FolderTakenException : InvalidOperationException
{
    public FolderTakenException()
    {
    }

    public FolderTakenException(string message)
        : base(message)
    {
    }

    public FolderTakenException(string message, Exception innerException)
        : base(message, innerException)
    {
    }
}
