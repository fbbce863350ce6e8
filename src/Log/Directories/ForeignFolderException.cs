namespace KRaftSharp.Log.Directories;

/// <summary>The folder that a log needs belongs to another log. The disk has not failed.</summary>
public sealed class ForeignFolderException : InvalidOperationException
{
    public ForeignFolderException()
    {
    }

    public ForeignFolderException(string message)
        : base(message)
    {
    }

    public ForeignFolderException(string message, Exception innerException)
        : base(message, innerException)
    {
    }
}
