using KRaftSharp.Log.Storage;

namespace KRaftSharp.Tests.Unit.Log.Storage;

public sealed class DiskMovesTests : IDisposable
{
    private readonly string _root = Directory.CreateTempSubdirectory("kraftsharp-test-").FullName;

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Fact]
    public void MoveFileByFile_FileIsOpen_LaterWritesReachTheNewPath()
    {
        DiskStorage disk = new();
        disk.CreateDirectory($"{_root}/a");
        using IStorageFile file = disk.Open($"{_root}/a/0.log", StorageOpenMode.OpenOrCreate);

        DiskMoves.MoveFileByFile($"{_root}/a", $"{_root}/b");
        file.Write("x"u8, 0);

        Assert.Equal("b", Assert.Single(disk.ListDirectories(_root)));
        Assert.Equal("x"u8.ToArray(), disk.ReadAllBytes($"{_root}/b/0.log"));
    }

    [Fact]
    public void MoveAway_FileIsOpen_FreesItsDirectory()
    {
        DiskStorage disk = new();
        disk.CreateDirectory($"{_root}/a");
        using IStorageFile file = disk.Open($"{_root}/a/0.log", StorageOpenMode.OpenOrCreate);

        string? away = DiskMoves.MoveAway($"{_root}/a/0.log");

        Assert.Equal(_root, Path.GetDirectoryName(away));
        Assert.Null(DiskMoves.MoveAway($"{_root}/a/0.log"));
        Directory.Delete($"{_root}/a");
    }

    /// <summary>Two compactions in a row do this to a segment that a fetch still reads.</summary>
    [Fact]
    public void Rename_TargetIsOpenOrWasDeletedWhileOpen_TakesItsName()
    {
        DiskStorage disk = new();
        disk.CreateDirectory($"{_root}/a");
        (string log, string deleted) = ($"{_root}/a/0.log", $"{_root}/a/0.log.deleted");
        using IStorageFile first = CreateAndRename(1);
        using IStorageFile second = CreateAndRename(2);
        disk.Delete(deleted);
        using IStorageFile third = CreateAndRename(3);

        Assert.Equal([3], disk.ReadAllBytes(deleted));
        Assert.Equal("0.log.deleted", Assert.Single(disk.ListFiles($"{_root}/a")));
        Assert.Equal((1, 1), (first.Length, second.Length));

        IStorageFile CreateAndRename(byte content)
        {
            IStorageFile file = disk.Open(log, StorageOpenMode.CreateOrTruncate);
            file.Write([content], 0);
            disk.Rename(log, deleted);
            return file;
        }
    }

    [Fact]
    public void Rename_SourceIsMissing_KeepsTheOpenTarget()
    {
        DiskStorage disk = new();
        disk.CreateDirectory($"{_root}/a");
        using IStorageFile target = disk.Open($"{_root}/a/to", StorageOpenMode.CreateOrTruncate);

        Assert.Throws<StorageException>(() => disk.Rename($"{_root}/a/from", $"{_root}/a/to"));

        Assert.True(disk.FileExists($"{_root}/a/to"));
    }
}
