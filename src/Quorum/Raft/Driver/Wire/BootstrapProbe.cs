using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Quorum.Raft.Driver.Context;
using KRaftSharp.Quorum.Raft.Messages;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Quorum.Raft.Driver.Wire;

/// <summary>Lets a leader introduce itself to the bootstrap servers that are not voters. One of them may have
/// bootstrapped a quorum of its own under the same cluster id, and the two leaders would otherwise never learn of each
/// other. See docs/internals/histories.md.</summary>
/// <param name="heard">Gets the introduction of a response, on the strand. The replica gets nothing.</param>
internal sealed class BootstrapProbe(DriverContext context, PeerChannels channels, Action<Introduction?> heard)
{
    private const long IntervalMs = 10_000;

    // The message is a fetch in epoch 0. No leader has that epoch, so every node rejects it, and only the introductions
    // in the request and the response have an effect.
    private static readonly RaftRequest.Fetch Greeting = new(new ReplicaKey(-1, default), 0, 0, 0, 0, 0);

    private long _dueMs = long.MinValue;

    public void SendIfDue(VoterSet voters, Func<Introduction> own)
    {
        if (context.Time.MonotonicMs() < _dueMs)
        {
            return;
        }

        _dueMs = context.Time.MonotonicMs() + IntervalMs;
        foreach ((int id, PeerEndpoint server) in context.Options.ServersBeside(voters))
        {
            channels.Send(id, server, Greeting, own(), result =>
            {
                using (result)
                {
                    Introduction? peer = result.Response is { } response ? Introduction.In(response) : null;
                    context.Strand.Post(() => heard(peer));
                }
            });
        }
    }
}
