using KRaftSharp.Quorum.Raft.Messages;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Tests.Property.Raft;

/// <content>Fault injection and healing.</content>
internal sealed partial class RaftNet
{
    private readonly Dictionary<(int From, int To), (long Id, RaftRequest Request)> _dropped = [];

    /// <summary>Chooses requests that are lost, by sender and receiver.</summary>
    public Func<int, int, RaftRequest, bool>? Drops { get; set; }

    public int LossCount { get; private set; }

    /// <summary>Lets the last dropped request between two nodes arrive after all.</summary>
    public void ResendDropped(ModelNode from, ModelNode to)
    {
        (long id, RaftRequest request) = _dropped[(from.Id, to.Id)];
        Deliver(to.Id, to.Life, new RaftInput.Requested((from.Id, from.Life, id), request));
    }

    /// <summary>Tells followers that their leader is silent.</summary>
    public void Suspect(params ModelNode[] nodes) => Array.ForEach(nodes, node => Step(node, new RaftInput.PeerSilent(
        new SilentNode(Leader!.Id, BrokerEpoch: -1, LeaderEpoch: Leader.Disk.Epoch, SinceMs: NowMs))));

    public void HealAll()
    {
        Drops = null;
        _cut.Clear();
        _isHealed = true;
        foreach (ModelNode node in _nodes)
        {
            if (node.Replica is null)
            {
                Start(node);
            }
        }
    }

    public void Cut(int a, int b)
    {
        _cut.Add((a, b));
        _cut.Add((b, a));
    }

    public void Do(RaftFault fault)
    {
        ModelNode node = _nodes[fault.A % _nodes.Count];
        switch (fault.Kind)
        {
            case RaftFaultKind.Crash:
                Crash(node);
                break;
            case RaftFaultKind.Restart:
                Crash(node);
                Schedule(_prng.Between(1, 80), () => StartIfDown(node));
                break;
            case RaftFaultKind.Cut:
                Cut(node.Id, fault.B % _nodes.Count);
                break;
            case RaftFaultKind.Heal:
                _cut.Clear();
                break;
            case RaftFaultKind.Pause:
                node.PausedUntilMs = Math.Max(node.PausedUntilMs, NowMs + _prng.Between(50, 4000));
                break;
            case RaftFaultKind.Resign when Leader is { } leader:
                Step(leader, new RaftInput.ResignRequested(leader.Replica!.Election.Epoch));
                break;
            case RaftFaultKind.RestartAll:
                foreach (ModelNode each in _nodes)
                {
                    Crash(each);
                    Schedule(_prng.Between(1, 80), () => StartIfDown(each));
                }

                break;
            case RaftFaultKind.Forget:
                Forget(node);
                break;
            default:
                DoToVoters(fault.Kind, node);
                break;
        }
    }

    private void StartIfDown(ModelNode node)
    {
        if (node.Replica is null)
        {
            Start(node);
        }
    }
}
