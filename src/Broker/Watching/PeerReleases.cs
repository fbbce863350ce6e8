using KRaftSharp.Broker.Network;
using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Log.Conditions;

namespace KRaftSharp.Broker.Watching;

/// <summary>Reports the other nodes whose release is too old to share a cluster with this one. Thread-safe.</summary>
/// <remarks>A node has no code for the messages of such a peer, so a search or a health check could be wrong without
/// an error. Every release announces its version in ApiVersions when it connects. Apache Kafka announces another
/// software, so it does not count as a node here.</remarks>
internal sealed class PeerReleases(ConditionBoard conditions)
{
    /// <summary>The release before this one.</summary>
    public static readonly Version Oldest = new(0, 9);

    private static readonly ConditionKind TooOld = new(
        "peer-too-old", "A node runs a release that is too old to share a cluster with this one",
        $"Upgrade that node through each release up to {Oldest} before you upgrade further nodes. Or stop all nodes, "
        + "and start them all with the new release.")
    {
        PatienceMs = 0,
        LapseMs = ConditionKind.FailoverMs,
    };

    /// <summary>Judges a new connection of another node. Returns a cause if its release is too old. A node that has
    /// been upgraded ends its condition here.</summary>
    public ConditionCause? Check(RequestContext context)
    {
        // A client library announces its version too, and a user can call it node-1. So only the mark of a node counts
        // on a broker listener. Releases before 0.4 lack the mark, and are found when they call a controller.
        bool isNode = context.Connection.Kind == ListenerKind.Controller || ClientTraffic.HasNodeMark(context, null);
        if (!isNode || ClientTraffic.ReleaseIn(context.Connection.ClientSoftwareVersion) is not { } release)
        {
            return null;
        }

        if (release >= Oldest)
        {
            conditions.Clear(TooOld, context.ClientId);
            return null;
        }

        return new($"The peer {context.ClientId} runs release {release.ToString(2)}, but this node can share a cluster "
            + $"only with {Oldest} or later");
    }

    /// <summary>Notes a request of a peer that is too old. The condition ends some time after its last one.</summary>
    public void Report(RequestContext context, ConditionCause cause) =>
        conditions.Raise(TooOld, context.ClientId, cause);
}
