using System.Buffers.Binary;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Raft;
using KRaftSharp.Quorum.Raft.Driver.Files;
using KRaftSharp.Tests.Unit.Log;

namespace KRaftSharp.Tests.Unit.Quorum.Raft;

public sealed class MetadataLogTests
{
    private static readonly RaftOptions Options =
        new() { NodeId = 1, DirectoryId = new Uuid(1, 1), ClusterId = "c", Voters = VoterSet.Empty };

    [Fact]
    public async Task Open_OnLinux_LinksToThisProcessUntilItIsClosed()
    {
        using LogFixture files = new();
        MetadataLog log = await MetadataLog.OpenAsync(Options, files.Storage, files.Root, files.Clock);
        string link = $"{log.Directory}/in-use-by-kraftsharp.snapshot";
        Assert.Equal(
            OperatingSystem.IsLinux() ? $"/proc/{Environment.ProcessId}/comm" : null, new FileInfo(link).LinkTarget);

        await log.CloseAsync();
        Assert.False(File.Exists(link));
    }

    [Theory]
    [InlineData("log", 0)]
    [InlineData("log", 1000)]
    [InlineData("index", 10 * 1024 * 1024)]
    public async Task Append_AnotherProcessResizedAFile_FailsUntilItIsOpenedAgain(string suffix, int length)
    {
        using LogFixture files = new();
        MetadataLog log = await MetadataLog.OpenAsync(Options, files.Storage, files.Root, files.Clock);
        Assert.True(Append());
        string segment = $"{log.Directory}/{0:D20}.{suffix}";
        using (FileStream other = new(segment, FileMode.OpenOrCreate, FileAccess.Write, FileShare.ReadWrite))
        {
            other.SetLength(length);
        }

        Assert.Contains("Another process", Assert.Throws<StorageException>(() => Append()).Message);

        log.Abandon();
        log = await MetadataLog.OpenAsync(Options, files.Storage, files.Root, files.Clock);
        Assert.True(Append());
        await log.CloseAsync();

        bool Append()
        {
            byte[] batch = files.Batch();
            BinaryPrimitives.WriteInt64BigEndian(batch, log.EndOffset);
            BinaryPrimitives.WriteInt32BigEndian(batch.AsSpan(12), 1); // the leader epoch
            return log.TryAppend(batch, 1);
        }
    }
}
