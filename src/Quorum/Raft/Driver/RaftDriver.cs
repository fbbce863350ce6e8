using KRaftSharp.Log;
using KRaftSharp.Log.Conditions;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Quorum.Raft.Driver.Context;
using KRaftSharp.Quorum.Raft.Driver.Files;
using KRaftSharp.Quorum.Raft.Driver.Repair;
using KRaftSharp.Quorum.Raft.Driver.Wire;
using KRaftSharp.Quorum.Raft.Messages;
using KRaftSharp.Quorum.Transport;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Quorum.Raft.Driver;

/// <summary>Connects the Raft state machine to the disk, the network and the clock.</summary>
/// <remarks>One strand owns all state and calls the listeners. The leader's appends share writes and flushes.</remarks>
public sealed class RaftDriver : IQuorum
{
    private readonly DriverContext _context;
    private readonly List<IQuorumListener> _early = [];
    private readonly QuorumView _notStarted;
    private volatile ReplicaLoop? _loop;
    private MetadataLog? _log;
    private bool _hasFailed;

    /// <param name="options">The identity and timeouts of this replica.</param>
    /// <param name="storage">The node's file system.</param>
    /// <param name="directory">metadata.log.dir, the parent of <c>__cluster_metadata-0</c>.</param>
    /// <param name="transport">Connections to the other voters.</param>
    /// <param name="time">Timers and both clocks.</param>
    /// <param name="prng">A random generator that no other component uses.</param>
    /// <param name="logger">The logger for quorum events.</param>
    /// <param name="dispatcher">Runs the driver on another thread, so that no caller waits for its writes and
    /// flushes. Null in a single-threaded environment.</param>
    public RaftDriver(
        RaftOptions options,
        IStorage storage,
        string directory,
        ITransport transport,
        TimeProvider time,
        Prng prng,
        ILogger logger,
        Action<Action>? dispatcher = null)
    {
        Strand strand = new() { OnFatalError = OnFailure, Dispatcher = dispatcher, MayFlush = true };
        _context = new DriverContext(options, storage, directory, transport, time, prng, logger, strand);
        _notStarted = new QuorumView(
            new LeaderAndEpoch(null, 0), RaftRole.Unattached, 0, 0, 0, null, new VoterHistory(options.Voters), null);
    }

    /// <summary>Called once after a disk failure, a <see cref="HistoryConflictException"/> or an invariant violation.
    /// The replica is closed, and the node must stop.</summary>
    public Action<Exception>? Faulted { get; init; }

    /// <summary>The node's board. By default, the driver has one of its own.</summary>
    public ConditionBoard Conditions
    {
        get => _context.Conditions;
        init => _context = _context with { Conditions = value };
    }

    public int NodeId => _context.Options.NodeId;

    public LeaderAndEpoch Leader => View.Leader;

    public bool HasWorkingLeader =>
        View is { Leader.LeaderId: not null } view && _context.Time.MonotonicMs() < view.ServedUntilMs;

    public QuorumWait? Wait => View.Wait;

    public QuorumHistory? History => View.History;

    public string? Conflict => View.Conflict;

    public bool MayHaveLostCommits => View.MayHaveLostCommits;

    public long HighWatermark => View.HighWatermark;

    public long LogStartOffset => View.LogStartOffset;

    public long LogEndOffset => View.LogEndOffset;

    public LogPoint? LatestSnapshotId => View.Snapshot;

    public VoterSet Voters => View.Voters.Current;

    public PeerEndpoint? LeaderEndpoint => View.LeaderEndpoint;

    public short KRaftVersion => View.Voters.KRaftVersion;

    /// <summary>Latencies and rates; any thread.</summary>
    public RaftStats Stats => _context.Stats;

    /// <summary>The display name of the current role.</summary>
    public string Role => View.Role.ToString();

    /// <summary>True while the driver works or waits for its disk. New inputs wait meanwhile, so its view of the leader
    /// can be outdated.</summary>
    public bool IsBusy => _context.Strand.IsBusy;

    private QuorumView View => _loop?.View ?? _notStarted;

    public void Register(IQuorumListener listener) => _context.Strand.Post(() =>
    {
        if (_loop is { } loop)
        {
            loop.AddListener(listener);
        }
        else
        {
            _early.Add(listener);
        }
    });

    public long? TryAppend(int epoch, IReadOnlyList<VersionedRecord> records, bool atomic = true)
    {
        ArgumentOutOfRangeException.ThrowIfZero(records.Count);
        if (_loop is not { } loop || loop.Term is not { } term || term.Epoch != epoch)
        {
            return null;
        }

        long lastOffset = term.Append(records, atomic, _context.Time.WallClockMs());
        loop.PostDrain();
        return lastOffset;
    }

    public void Resign(int epoch) => _context.Strand.Post(() => _loop?.Process(new RaftInput.ResignRequested(epoch)));

    /// <summary>Stops waiting for a leader or voter whose heartbeats no longer reach the voters. Any thread.</summary>
    public void OnSilent(SilentNode node) => _context.Strand.Post(() => _loop?.Process(new RaftInput.PeerSilent(node)));

    /// <summary>Sets the nodes that are known to run, because their heartbeats (pulses) still arrive. Any
    /// thread.</summary>
    public void OnRunning(IReadOnlyCollection<int> nodes) =>
        _context.Strand.Post(() => _loop?.Process(new RaftInput.PeersRunning(nodes)));

    public ISnapshotWriter? CreateSnapshot(LogPoint id, long lastContainedTimestampMs) =>
        _loop?.CreateSnapshot(id, lastContainedTimestampMs);

    public void Handle(IApiMessage request, short version, Action<IApiMessage, IDisposable?> respond) =>
        _context.Strand.Post(OnRequest, new PendingRaftRequest(request, version, respond), null);

    public long? LastObservedMs(int nodeId) => _loop?.View.Progress?.LastObservedMs(nodeId);

    public void UpgradeKRaftVersion(
        int epoch, short level, bool validateOnly, Action<ErrorCode, string?> completion) =>
        _context.Strand.Post(() =>
        {
            if (_loop is { } loop)
            {
                loop.Upgrade(new RaftRequest.UpgradeVersion(epoch, level, validateOnly), completion);
            }
            else
            {
                completion(ErrorCode.NotController, null);
            }
        });

    public async Task StartAsync()
    {
        MetadataCheck check = new(_context.Options, _context.Storage, _context.Directory);
        RaftOptions options = _context.Options with { FormerVoters = FindFormerVoters(check) };
        new StartupRepair(_context.Options, _context.Storage, check).RunOrRefuse(_context.Logger);
        _log = await MetadataLog.OpenAsync(_context.Options, _context.Storage, _context.Directory, _context.Time);
        ReplicaLoop loop = new(_context with { Options = options }, _log, OnFailure);
        _context.Strand.Post(() =>
        {
            _loop = loop;
            foreach (IQuorumListener listener in _early)
            {
                loop.AddListener(listener);
            }

            _early.Clear();
            loop.Process(RaftInput.Started.Instance);
        });
    }

    public async Task ShutdownAsync()
    {
        if (_loop is not { } loop)
        {
            return;
        }

        _context.Strand.Post(() => loop.Process(RaftInput.ShutdownRequested.Instance));
        await loop.HandedOver;
        TaskCompletionSource closed = new();
        _context.Strand.Post(() =>
        {
            loop.Close();
            closed.SetResult();
        });
        await closed.Task; // nothing touches the log from here on
        await loop.Background;
        if (_hasFailed)
        {
            _log!.Abandon();
        }
        else
        {
            await _log!.CloseAsync();
        }
    }

    /// <summary>Compares the static voters of the configuration with those on the disk. Null if they agree.</summary>
    /// <exception cref="HistoryConflictException">The change is not safe.</exception>
    private VoterSet? FindFormerVoters(MetadataCheck check)
    {
        RaftOptions options = _context.Options;
        if (options.IsBrokerOnly || check.Log.End.EndOffset == 0
            || new QuorumStateFile(_context.Storage, check.Directory).ReadVoters() is not { } stored
            || stored.HasSameIds(options.Voters) || check.NewestVoters().Offset is not null)
        {
            return null;
        }

        if (StaticVoterChange.Refusal(NodeId, stored, options.Voters) is { } refusal)
        {
            throw new HistoryConflictException(refusal);
        }

        _context.Logger.VotersChanged(NodeId, StaticVoterChange.Ids(stored), StaticVoterChange.Ids(options.Voters));
        return stored;
    }

    private void OnRequest(object? pending, object? unused)
    {
        PendingRaftRequest request = (PendingRaftRequest)pending!;
        if (_loop is { } loop)
        {
            loop.Handle(request);
        }
        else
        {
            request.Respond(RaftResponseWriter.Unavailable(request.Request), null);
        }
    }

    // Handles unhandled callback exceptions and disk failures. On the strand.
    private void OnFailure(Exception error)
    {
        if (_hasFailed)
        {
            return;
        }

        _hasFailed = true;
        if (error is not HistoryConflictException)
        {
            _context.Logger.Failed(error, NodeId);
        }

        _loop?.Close();
        Faulted?.Invoke(error);
    }
}
