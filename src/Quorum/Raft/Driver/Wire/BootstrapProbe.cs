using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Quorum.Raft.Driver.Context;
using KRaftSharp.Quorum.Raft.Messages;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Quorum.Raft.Driver.Wire;

/// <summary>Lets a leader introduce itself to the bootstrap servers that are no voters. One of them may have founded a
/// quorum of its own, and two leaders would otherwise never meet.</summary>
/// <param name="heard">Gets the introduction of a response, on the strand. The replica gets nothing.</param>
internal sealed class BootstrapProbe(DriverContext context, PeerChannels channels, Action<Introduction?> heard)
{
    private const long IntervalMs = 10_000;

    // No leader has epoch 0, so each node only refuses it.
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
