using Microsoft.Win32.SafeHandles;

namespace KRaftSharp.Log.Storage;

/// <summary>A storage file with an operating system handle, which allows zero-copy sends.</summary>
public interface IOsFile
{
    /// <summary>The time of the last write by any program.</summary>
    long WrittenMs { get; }

    /// <summary>Returns the handle and keeps it open until the matching <see cref="Release"/>.</summary>
    /// <exception cref="StorageException">The file cannot be reopened.</exception>
    SafeFileHandle Hold();

    void Release();
}
