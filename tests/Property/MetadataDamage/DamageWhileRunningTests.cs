using KRaftSharp.Log;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Quorum.Metadata.Loading;
using KRaftSharp.Quorum.Raft;
using KRaftSharp.Quorum.Raft.Driver;
using KRaftSharp.Quorum.Raft.Driver.Wire;
using KRaftSharp.Quorum.Raft.Messages;
using Microsoft.Extensions.Logging.Abstractions;

namespace KRaftSharp.Tests.Property.MetadataDamage;

/// <summary>A leader passes no damaged bytes to a follower or a listener.</summary>
public sealed class DamageWhileRunningTests
{
    private readonly MetadataWorld _world = new(1, voters: 1);
    private readonly List<Exception> _faults = [];
    private readonly RaftDriver _driver;

    public DamageWhileRunningTests()
    {
        // The only voter connects to nobody.
        _driver = new RaftDriver(
            _world.Options, _world.Storage, MetadataWorld.Root, null!, _world.Time, _world.Rng, NullLogger.Instance)
        {
            Faulted = _faults.Add,
        };
        _world.Run(_driver.StartAsync);
        VersionedRecord version = new(new FeatureLevelRecord { Name = "metadata.version", FeatureLevel = 25 }, 0);
        _world.Do(() => _driver.TryAppend(1, [version, new VersionedRecord(new NoOpRecord(), 0)]));
    }

    [Theory]
    [InlineData(RecordBatchLayout.LengthAt - 1)]
    [InlineData(RecordBatchLayout.LengthAt)]
    [InlineData(RecordBatchLayout.MagicAt - 1)]
    [InlineData(RecordBatchLayout.HeaderSize)]
    public void Fetch_OfADamagedBatch_GetsAFreshSnapshot(int position)
    {
        AddLoader();
        _world.Flip(_world.Files(".log")[0], position);

        Assert.Equal(0, Fetch(0).Records?.Length ?? 0);

        Assert.Equal(3, Fetch(0).SnapshotId.EndOffset);
        Assert.Empty(_faults);
    }

    [Fact]
    public void Fetch_InsideAnIntactBatch_IsNoDamage()
    {
        Assert.Equal(ErrorCode.InvalidRequest, Fetch(2).ErrorCode);
        Assert.Empty(_faults);
    }

    [Fact]
    public void FetchSnapshot_OfADamagedFile_GetsItWrittenAgain()
    {
        _world.Do(AddLoader().HandleSnapshotRequest);
        string path = _world.Files(".checkpoint")[0];
        _world.Flip(path, 70);
        RaftRequest.FetchSnapshot request = new(new ReplicaKey(2, default), 1, new LogPoint(1, 3), 0);

        Assert.Equal(ErrorCode.SnapshotNotFound, Ask<FetchSnapshotResponse>(request).Topics[0].Partitions[0].ErrorCode);

        Assert.Equal(ErrorCode.None, Ask<FetchSnapshotResponse>(request).Topics[0].Partitions[0].ErrorCode);
        Assert.Empty(_faults);
    }

    [Theory]
    [InlineData(".log")]
    [InlineData(".checkpoint")]
    public void Listener_ThatComesAfterTheDamage_GetsAFreshSnapshot(string suffix)
    {
        MetadataLoader first = AddLoader();
        _world.Do(() => _driver.TryAppend(1, [new VersionedRecord(new NoOpRecord(), 0)]));
        if (suffix == ".checkpoint")
        {
            _world.Do(first.HandleSnapshotRequest);
        }

        string path = _world.Files(suffix)[0];
        _world.Flip(path, _world.Storage.ReadAllBytes(path).Length - 1);

        Assert.Equal(4, AddLoader().Current.Provenance.EndOffset);
        Assert.Equal(4, _driver.LogStartOffset);
    }

    [Fact]
    public void Damage_OfRecordsThatAreNotInMemory_StopsTheNode()
    {
        _world.Flip(_world.Files(".log")[0], 70);

        Fetch(0);

        Assert.Contains("0.log is corrupt at offset 0", Assert.Single(_faults).Message);
    }

    [Fact]
    public void Leader_ThatCannotWriteASnapshot_Resigns()
    {
        AddLoader();
        _world.Do(() => _driver.TryAppend(1, [new VersionedRecord(new BeginTransactionRecord(), 0)]));
        _world.Flip(_world.Files(".log")[0], 70);

        ErrorCode[] errors = [.. Enumerable.Range(0, 30).Select(_ => Fetch(0).ErrorCode)];

        Assert.Equal(ErrorCode.KafkaStorageError, errors[10]);
        Assert.True(errors[^1] is ErrorCode.NotLeaderOrFollower or ErrorCode.FencedLeaderEpoch);
    }

    [Fact]
    public void Download_WithADamagedHeader_IsRejected()
    {
        MetadataWorld follower = new(1, voters: 3);
        follower.Start();
        using SnapshotDownload download = new(follower.Log);

        Assert.IsType<RaftInput.SnapshotRejected>(download.Write(new LogPoint(1, 3), 0, new byte[100], isLast: true));
    }

    private MetadataLoader AddLoader()
    {
        MetadataLoader loader = new(
            new MetadataLoaderOptions(), _driver, new Strand { OnFatalError = _faults.Add }, _world.Time,
            NullLogger.Instance);
        _world.Do(() => _driver.Register(loader));
        return loader;
    }

    private FetchResponse.PartitionData Fetch(long offset) => Ask<FetchResponse>(
        new RaftRequest.Fetch(new ReplicaKey(2, default), 1, offset, offset == 0 ? 0 : 1, 0, 0))
        .Responses[0].Partitions[0];

    private T Ask<T>(RaftRequest request)
    {
        IApiMessage? answer = null;
        _world.Do(() => _driver.Handle(
            new OutgoingRequests(_world.Options).ToMessage(1, request), OutgoingRequests.MaxVersion(request),
            (response, _) => answer = response));
        return Assert.IsType<T>(answer);
    }
}
