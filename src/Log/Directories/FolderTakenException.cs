namespace KRaftSharp.Log.Directories;

/// <summary>A partition cannot get its folder, because the name leads to the folder of another log, or the disk has too
/// few free inodes. The disk has not failed.</summary>
public sealed class FolderTakenException : InvalidOperationException
{
    public FolderTakenException(string message)
        : base(message)
    {
    }
}
