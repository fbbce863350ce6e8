using System.Globalization;
using KRaftSharp.Log;
using KRaftSharp.Log.Checkpoints;
using KRaftSharp.Log.Directories;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Topics;

namespace KRaftSharp.Tests.Unit.Log;

/// <summary>No log takes the folder of another. A link does what a disk that ignores case does.</summary>
public sealed class ForeignFolderTests : IDisposable
{
    private static readonly TopicPartition Twin = new("Orders", 0);
    private static readonly Uuid TwinId = new(3, 4);

    private readonly ManagerFixture _node = new();

    public void Dispose() => _node.Dispose();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Create_NameLeadsToAnotherLog_IsRefusedAlsoAfterARestart(bool hasTopicId)
    {
        await FillAndLinkAsync();
        if (!hasTopicId)
        {
            File.Delete($"{_node.First}/orders-0/partition.metadata");
        }

        Assert.Matches("Orders-0 .* orders-0", Assert.Throws<FolderTakenException>(CreateTwin).Message);
        Assert.False(_node.Manager.Delete(Twin));
        await _node.RestartAsync(isClean: false);

        Assert.Throws<FolderTakenException>(CreateTwin);
        Assert.Equal(hasTopicId ? ManagerFixture.OrdersId : Uuid.Zero, _node.Log.TopicId);
        Assert.Equal(60, _node.Log.LogEndOffset);
    }

    [Fact]
    public async Task Create_LinkHasLostItsFolder_IsRefusedWithoutADiskFailure()
    {
        Require.Links();
        Require.DistinctCase(_node.Files.Root);
        await FillAndLinkAsync();
        _node.Manager.Delete(ManagerFixture.Orders);

        Assert.Throws<FolderTakenException>(CreateTwin);
    }

    [Fact]
    public void Create_FileHasTheName_IsRefusedWithoutADiskFailure()
    {
        File.WriteAllText($"{_node.First}/Orders-0", "notes");

        Assert.Contains("Orders-0 is a file", Assert.Throws<FolderTakenException>(CreateTwin).Message);
        Assert.Equal("notes", File.ReadAllText($"{_node.First}/Orders-0"));
    }

    [Theory]
    [InlineData(true, 60)]
    [InlineData(false, 60)]
    [InlineData(true, 40)]
    [InlineData(true, 0)]
    public async Task Create_FolderReturnsAfterTheStart_HasLostOnlyWhatItLacks(bool isClean, long returnedEnd)
    {
        (string folder, string away) = ($"{_node.First}/orders-0", $"{_node.Files.Root}/away");
        await _node.FillAsync(highWatermark: 60);
        await _node.Manager.CheckpointAsync();
        await _node.RestartAsync(isClean, () => Directory.Move(folder, away));
        Directory.Move(away, folder);
        foreach (string file in Directory.GetFiles(folder, "0*"))
        {
            if (long.Parse(Path.GetFileName(file)[..20], CultureInfo.InvariantCulture) >= returnedEnd)
            {
                File.Delete(file);
            }
        }

        PartitionLog log = _node.Manager.GetOrCreate(
            ManagerFixture.Orders, ManagerFixture.OrdersId, _node.Files.Options, _node.First);

        Assert.Equal(returnedEnd, log.LogEndOffset);
        Assert.Equal(
            returnedEnd == 60 ? [] : [(DamageKind.LostEnd, returnedEnd, 60L)],
            log.State.Damage.Ranges.Select(lost => (lost.Kind, lost.FirstOffset, lost.EndOffset)));
    }

    [Fact]
    public void Create_FolderHasAnotherTopicId_LeavesItsLabel()
    {
        string folder = Directory.CreateDirectory($"{_node.First}/Orders-0").FullName;
        PartitionMetadata.Write(_node.Files.Storage, folder, new Uuid(5, 6), isDurable: false);

        Assert.Throws<FolderTakenException>(CreateTwin);
        Assert.Equal(new Uuid(5, 6), PartitionMetadata.Read(_node.Files.Storage, folder));
    }

    [Fact]
    public async Task Start_FolderIsALinkToAnotherDisk_LoadsIt()
    {
        Require.Links();
        await _node.FillAsync(highWatermark: 60);
        await _node.RestartAsync(isClean: true, () =>
        {
            Directory.Move($"{_node.First}/orders-0", $"{_node.Files.Root}/disk-1");
            Directory.CreateSymbolicLink($"{_node.First}/orders-0", $"{_node.Files.Root}/disk-1");
        });

        Assert.Equal(60, _node.Log.LogEndOffset);
    }

    [Fact]
    public async Task Move_NameLeadsToAnotherLog_IsCancelled()
    {
        await FillAndLinkAsync();
        PartitionLog twin = _node.Manager.GetOrCreate(Twin, TwinId, _node.Files.Options, _node.Second);
        _node.Manager.CreateFuture(twin, _node.Manager.Directories[0]);

        await _node.Manager.PromoteFutureAsync(Twin);

        Assert.Equal((twin, null), (_node.Manager.Get(Twin), _node.Manager.Future(Twin)));
        Assert.Matches("Orders-0 .* orders-0", Assert.Single(_node.Warnings));
    }

    [Fact]
    public async Task Start_FutureLogHasAnotherTopicId_IsSetAside()
    {
        await _node.FillAsync(highWatermark: 60);
        string future = _node.Manager.CreateFuture(_node.Log, _node.Manager.Directories[1]).Directory;

        await _node.RestartAsync(
            isClean: false, () => PartitionMetadata.Write(_node.Files.Storage, future, TwinId, isDurable: false));

        Assert.Equal(TwinId, Assert.Single(_node.Strays).TopicId);
    }

    [Fact]
    public async Task Delete_FolderNowHasAnotherTopicId_SetsItAside()
    {
        await _node.FillAsync(highWatermark: 60);
        PartitionMetadata.Write(_node.Files.Storage, _node.Log.Directory, TwinId, isDurable: false);

        _node.Manager.Delete(ManagerFixture.Orders);

        Assert.Equal(TwinId, Assert.Single(_node.Strays).TopicId);
    }

    [Fact]
    public async Task Restore_NameLeadsToAnotherLog_ChangesNothing()
    {
        await FillAndLinkAsync();
        _node.Log.TruncateTo(50);
        await _node.Manager.CleanShutdownAsync();

        await Assert.ThrowsAsync<FolderTakenException>(
            () => _node.Restorer().RestoreAsync(_node.Strays[0], Twin, replaces: true));

        await _node.RestartAsync(isClean: false);
        Assert.Equal((0, 50), (_node.Log.LogStartOffset, _node.Log.LogEndOffset));
    }

    private async Task FillAndLinkAsync()
    {
        await _node.FillAsync(highWatermark: 60);
        if (!Directory.Exists($"{_node.First}/Orders-0"))
        {
            Directory.CreateSymbolicLink($"{_node.First}/Orders-0", "orders-0");
        }
    }

    private void CreateTwin() => _node.Manager.GetOrCreate(Twin, TwinId, _node.Files.Options, _node.First);
}
