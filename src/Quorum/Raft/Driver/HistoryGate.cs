using KRaftSharp.Log.Conditions;
using KRaftSharp.Quorum.Raft.Driver.Context;
using KRaftSharp.Quorum.Raft.Driver.Files;
using KRaftSharp.Quorum.Raft.Messages;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Quorum.Raft.Driver;

/// <summary>Keeps the messages of another <see cref="QuorumHistory"/> away from the replica. It also tells the replica
/// at which addresses the nodes of its own history listen.</summary>
/// <remarks>
/// <para>Say two of three voters get empty disks while the third is down. They bootstrap the cluster again, and their
/// log soon has an epoch 1 and an offset 10, as the third voter's log has. Raft takes records with the same epoch and
/// offset for the same record, so it would join two unrelated logs.</para>
/// <para>So each request and response carries an <see cref="Introduction"/> with the sender's history, and the gate
/// refuses a message from another history before the replica sees its epoch, vote or records. See
/// docs/internals/histories.md.</para>
/// </remarks>
/// <param name="tell">Gives the replica an input.</param>
internal sealed class HistoryGate(DriverContext context, MetadataLog log, Action<RaftInput> tell)
{
    private const int MaxPeers = 1000;
    private const int MaxNamed = 5;

    // A history with fewer offsets than this counts as young (see StopIfOutdone). An idle controller writes two records
    // a second, so this is about half a day.
    private const long YoungOffsets = 100_000;

    private const string Title = "The cluster id was founded twice, so its nodes keep apart";

    private const string Meaning =
        "Split brain: the cluster id was bootstrapped twice, so its nodes have two different metadata histories";

    private const string Remedy = "Nothing was deleted. To keep the older history, stop all nodes of the newer one, "
        + $"run {HistoryConflictException.Command} on each, and start them. If only a broker has it, give the "
        + $"controllers its copy with 'kraftsharp storage recover-quorum --from'. {HistoryConflictException.Guide}";

    // A node without a leader calls the voters every few seconds, and each refused call raises the condition again. So
    // the condition may lapse once those calls have stopped.
    private static readonly ConditionKind Older = new("two-histories", Meaning, Remedy)
    {
        Title = Title,
        IsRed = true,
        PatienceMs = 0,
        LapseMs = ConditionKind.FailoverMs,
    };

    private static readonly ConditionKind Newer = new("two-histories", Meaning, Remedy)
    {
        Title = Title,
        PatienceMs = 0,
        LapseMs = ConditionKind.FailoverMs,
    };

    private readonly SortedDictionary<int, (string Text, bool IsOlder)> _foreign = [];
    private readonly Dictionary<int, RaftInput.PeerLocated> _located = [];
    private readonly PeerEndpoint? _endpoint = context.Options.OwnVoter?.Endpoint;

    /// <summary>True once this process has seen a commit, and so may be serving clients.</summary>
    public bool HasJoined { get; set; }

    public Introduction Own => new(context.Options.OwnKey, log.Histories.History)
    {
        Endpoint = _endpoint,
        StaticVoters = log.Voters is { KRaftVersion: 0, Current: { Count: > 0 } voters } ? voters : null,
    };

    /// <inheritdoc cref="IQuorum.Conflict"/>
    public string? Conflict => _foreign.Count == 0
        ? null
        : $"{string.Join(". ", _foreign.Values.Take(MaxNamed).Select(static peer => peer.Text))}. {Remedy}";

    /// <summary>Returns false if the sender of a message has another history.</summary>
    public bool Admits(Introduction? peer)
    {
        if (peer is null)
        {
            return true;
        }

        if (peer.ConflictsWith(log.Histories.History))
        {
            Refuse(peer.Node.Id, peer.History!.Value, log.Histories.History!.Value);
            return false;
        }

        if (_foreign.Remove(peer.Node.Id))
        {
            context.Conditions.Clear(Older, NameOf(peer.Node.Id));
            context.Conditions.Clear(Newer, NameOf(peer.Node.Id));
        }

        Locate(peer);
        return true;
    }

    /// <summary>Stops a node that would give clients a second set of topics under the same cluster id. Call it when the
    /// gate has refused a response, because the responding node then knows of the conflict too.</summary>
    /// <remarks>If a voter has an older history and this node's history is young, the young one is an accident, and
    /// this node stops. A node with a long history goes on, so that a voter with a forgotten old disk cannot stop a
    /// cluster. If so many voters have another history that this node can never get a leader, it stops only if it has
    /// been serving. After a start, it waits for the others instead.</remarks>
    /// <exception cref="HistoryConflictException">This node must stop.</exception>
    public void StopIfOutdone()
    {
        VoterSet voters = log.Voters.Current;
        bool[] areOlder = [.. _foreign.Where(peer => peer.Key != context.Options.NodeId && voters.Contains(peer.Key))
            .Select(static peer => peer.Value.IsOlder)];
        if ((areOlder.Contains(true) && log.EndOffset < YoungOffsets)
            || (HasJoined && areOlder.Length > 0 && voters.Count - areOlder.Length < voters.Majority))
        {
            throw new HistoryConflictException(Conflict!);
        }
    }

    private static string NameOf(int nodeId) => $"node {nodeId}";

    private void Refuse(int nodeId, QuorumHistory other, QuorumHistory own)
    {
        bool isOlder = other.FoundedMs < own.FoundedMs;
        string text = $"Node {nodeId} has {(isOlder ? "an older" : "a newer")} history of the metadata, {other}, than "
            + $"node {context.Options.NodeId}, {own}";
        if (_foreign.Count < MaxPeers || _foreign.ContainsKey(nodeId))
        {
            _foreign[nodeId] = (text, isOlder);
        }

        context.Conditions.Raise(isOlder ? Older : Newer, NameOf(nodeId), new(text));
        tell(new RaftInput.PeerForeign(nodeId));
    }

    private void Locate(Introduction peer)
    {
        if (peer.Endpoint is { } endpoint && log.Voters.KRaftVersion > 0 && log.Voters.Current.IsVoter(peer.Node))
        {
            RaftInput.PeerLocated located = new(peer.Node, endpoint);
            if (located != _located.GetValueOrDefault(peer.Node.Id))
            {
                _located[peer.Node.Id] = located;
                tell(located);
            }
        }
    }
}
