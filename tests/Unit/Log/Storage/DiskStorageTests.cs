using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using System.Text;
using KRaftSharp.Log;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol;
using Microsoft.Win32.SafeHandles;

namespace KRaftSharp.Tests.Unit.Log.Storage;

public sealed class DiskStorageTests : IDisposable
{
    private readonly LogFixture _fixture = new();

    public void Dispose() => _fixture.Dispose();

    /// <summary>/dev/null returns EINVAL, which .NET ignores as it does EROFS.</summary>
    [Fact]
    public void Flush_ErrorThatTheRuntimeIgnores_Fails()
    {
        Require.Linux("an fsync that fails for /dev/null");
        File.CreateSymbolicLink($"{_fixture.Root}/a.tmp", "/dev/null");
        using IStorageFile file = _fixture.Storage.Open($"{_fixture.Root}/a.tmp", StorageOpenMode.Existing);

        Assert.Throws<StorageException>(file.Flush);
        Assert.Throws<StorageException>(() => _fixture.Storage.WriteAtomically($"{_fixture.Root}/a", [1]));
    }

    [Fact]
    public async Task FlushTogether_AFileOfAnotherFileSystem_IsDeclined()
    {
        Require.Linux("syncfs");
        File.CreateSymbolicLink($"{_fixture.Root}/b", "/dev/null");
        using IStorageFile first = _fixture.Storage.Open($"{_fixture.Root}/a", StorageOpenMode.OpenOrCreate);
        using IStorageFile other = _fixture.Storage.Open($"{_fixture.Root}/b", StorageOpenMode.Existing);

        // So many files that other programs' unwritten data is no reason to decline.
        Assert.False(await _fixture.Storage.TryFlushTogetherAsync([.. Enumerable.Repeat(first, 100_000), other]));
        Assert.False(((DiskFile)other).HasNoWriteError());
        Assert.True(((DiskFile)first).HasNoWriteError());
    }

    [Fact]
    public async Task FlushShare_Complete_CoversOnlyWhatTheFlushHasSeen()
    {
        using PartitionLog log = _fixture.Open();
        log.AppendAsLeader(_fixture.Batch(), leaderEpoch: 0);
        Assert.Null(log.TryShareFlush()); // the names of its files are not durable
        await log.FlushAsync();

        FlushShare[] shares = [log.TryShareFlush()!, log.TryShareFlush()!];
        log.AppendAsLeader(_fixture.Batch(), leaderEpoch: 0);
        await FlushShare.TryFlushAsync(shares[..1]);
        log.AppendAsLeader(_fixture.Batch(), leaderEpoch: 0);
        shares[0].Complete();
        Assert.Equal(2, log.RecoveryPoint);

        log.AppendAsLeader(_fixture.Batch(), leaderEpoch: 1);
        log.RemovedTo = 1;
        await FlushShare.TryFlushAsync(shares[1..]);
        shares[1].Complete();
        Assert.Equal(2, log.RecoveryPoint); // the manifest is due too
    }

    [Fact]
    public async Task Flush_AfterARoll_CoversPartitionMetadataOnlyIfItIsNew()
    {
        Require.Linux("an fsync that fails for /dev/null");
        using PartitionLog log = _fixture.Open();
        await log.FlushAsync();
        File.CreateSymbolicLink($"{_fixture.LogPath}/partition.metadata", "/dev/null"); // fails every flush

        log.AppendAsLeader(_fixture.Batch(), leaderEpoch: 0);
        log.Roll();
        await log.FlushAsync();
        Assert.Equal(1, log.RecoveryPoint);

        log.AdoptTopicId(new Uuid(3, 4));
        await Assert.ThrowsAsync<StorageException>(() => log.FlushAsync().AsTask());
    }

    [Fact]
    [SupportedOSPlatform("linux")]
    public void Lock_AndTheRecordLockOfKafka_ExcludeEachOther()
    {
        Require.Linux("the record locks that a node takes");
        IDisposable ours = _fixture.Storage.LockDirectory(_fixture.Root);
        Assert.Equal(StorageErrorKind.Locked, LockError());

        // Opened without flock. FileStream.Lock makes the same fcntl call as Java's FileChannel.tryLock.
        using SafeFileHandle handle = new(Open(Encoding.UTF8.GetBytes($"{_fixture.Root}/.lock\0"), 2), true);
        using FileStream kafka = new(handle, FileAccess.ReadWrite);
        Assert.Throws<IOException>(() => kafka.Lock(0, long.MaxValue));

        ours.Dispose();
        kafka.Lock(0, long.MaxValue);
        Assert.Equal(StorageErrorKind.Locked, LockError());
    }

    [Fact]
    public void Lock_FileCannotBeOpened_IsADiskErrorAndNoConflict()
    {
        Require.Links();
        File.CreateSymbolicLink($"{_fixture.Root}/.lock", ".lock");

        Assert.Equal(StorageErrorKind.Io, LockError());
    }

    [Fact]
    public void DescriptorLimit_BelowTheHardLimit_IsRaised()
    {
        Require.Linux("a limit of open files that a node raises");
        Assert.Equal(0, DescriptorLimit.GetLimit(DescriptorLimit.OnLinux, out DescriptorLimit.Limit limit));
        Assert.Equal(0, DescriptorLimit.SetLimit(DescriptorLimit.OnLinux, limit with { Current = limit.Max - 1 }));

        Assert.Equal((int)limit.Max, DescriptorLimit.Raise());
    }

    [Fact]
    public void Translate_ReadOnlyFileSystem_IsARefusalAndNoOutage() => Assert.Equal(
        StorageErrorKind.AccessDenied,
        DiskErrors.Translate(new IOException("", OperatingSystem.IsWindows() ? 19 : 30), "file").Kind);

    [Fact]
    public void BytesOf_VirtiofsWithLargeTransfers_CountsInTheUnitOfTheVolume() =>
        Assert.Equal((1000 * 4096L, 200 * 4096L), DiskSpace.BytesOf([1 << 20, 4096, 1000, 300, 200]));

    [Fact]
    public void SpaceOf_PathWithoutADriveLetter_IsThatOfItsVolume()
    {
        string path = OperatingSystem.IsWindows() ? $@"\\?\{Path.GetFullPath(_fixture.Root)}" : _fixture.Root;

        (long total, long usable) = _fixture.Storage.SpaceOf(path);

        Assert.InRange(usable, 1, total);
        Assert.Throws<StorageException>(() => _fixture.Storage.SpaceOf($"{_fixture.Root}/missing"));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1001)]
    public async Task SealedIndex_IsShortened_StillFindsTheRecords(int length)
    {
        await WriteLargeIndexAsync();
        using PartitionLog log = _fixture.Open();
        foreach (string path in Portable.Files(_fixture.LogPath, $"{0:D20}.*index"))
        {
            using IStorageFile index = _fixture.Storage.Open(path, StorageOpenMode.Existing);
            index.Truncate(length);
        }

        Assert.Equal(500, LogFixture.Offsets(log, 500)[0]);
        Assert.Equal(500, log.FindOffsetByTimestamp(_fixture.Clock.NowMs + 500)?.Offset);
        log.TruncateTo(800);
        Assert.Equal([799], LogFixture.Offsets(log, 799));
    }

    [Fact]
    public async Task ActiveIndex_IsRemoved_IsRebuiltByTheNextStart()
    {
        await WriteLargeIndexAsync(rolls: false);
        using PartitionLog log = _fixture.Open();
        string path = $"{_fixture.LogPath}/{0:D20}.index";
        File.Delete(path);

        log.Roll();
        Assert.Equal(500, LogFixture.Offsets(log, 500)[0]);
        await log.CloseAsync();

        using PartitionLog again = _fixture.Open();
        Assert.Equal(999 * 8, new FileInfo(path).Length);
    }

    [Fact]
    public async Task SealedIndex_TruncatedAndSealedAgain_FindsEveryOffset()
    {
        await WriteLargeIndexAsync();
        using PartitionLog log = _fixture.Open();
        Assert.Equal(500, log.Segments[0].Offsets.Lookup(500).Offset);

        log.TruncateTo(800);
        log.Roll();

        Assert.All(Enumerable.Range(0, 900), at =>
            Assert.Equal(Math.Min(at, 799), log.Segments[0].Offsets.Lookup(at).Offset));
    }

    private async Task WriteLargeIndexAsync(bool rolls = true)
    {
        _fixture.Options = new LogOptions { IndexIntervalBytes = 1 };
        PartitionLog log = _fixture.Open();
        for (int i = 0; i < 1000; i++)
        {
            log.AppendAsLeader(_fixture.Batch(timestampMs: _fixture.Clock.NowMs + i), 0);
        }

        if (rolls)
        {
            log.Roll();
        }

        await log.CloseAsync();
    }

    private StorageErrorKind LockError() =>
        Assert.Throws<StorageException>(() => _fixture.Storage.LockDirectory(_fixture.Root)).Kind;

    [DllImport("libc", EntryPoint = "open")]
    private static extern int Open(byte[] path, int flags);
}
