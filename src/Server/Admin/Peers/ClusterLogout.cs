using System.Globalization;
using System.Text;
using KRaftSharp.Broker.Node;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Transport;
using KRaftSharp.Server.Admin.Json;

namespace KRaftSharp.Server.Admin.Peers;

/// <summary>Makes a logout hold on all nodes: the controller stores it, and the running nodes confirm that they have
/// read it. Another node reads it before it accepts sessions again.</summary>
internal sealed class ClusterLogout(KafkaNode node, TimeProvider time)
{
    private static readonly TimeSpan StoreTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(2);

    private readonly NodeCalls _calls = new(node, time);

    /// <summary>Serves <see cref="OwnMessages.AwaitMetadata"/>.</summary>
    public static async Task<byte[]?> RespondAsync(KafkaNode node, byte[] digits)
    {
        await WaitAsync(node, long.TryParse(digits, out long end) ? end : 0);
        return null;
    }

    /// <summary>Returns the reason why the logout is not stored, or null.</summary>
    public async Task<string?> StoreAsync(LogoutData session)
    {
        AssignReplicasToDirsRequest carrier =
            new() { BrokerId = -1, UnknownTags = OwnMessages.Logout.ToFields(session) };
        long end;
        using (RpcResult sent = await node.ToController.SendAsync(carrier, maxVersion: 0, StoreTimeout))
        {
            if (OwnMessages.Logout.Response.Read(sent.Response?.UnknownTags) is not { } stored)
            {
                return CauseOf(sent);
            }

            end = stored;
        }

        await node.Environment.OtherThread;
        byte[] question = Encoding.ASCII.GetBytes(end.ToString(CultureInfo.InvariantCulture));
        await Task.WhenAll(_calls.Nodes.Where(id => id != node.Config.NodeId)
            .Select<int, Task>(id => _calls.AskAsync(
                id, "logouts", OwnMessages.AwaitMetadata, question, AdminJson.Default.String, ReadTimeout))
            .Append(WaitAsync(node, end)));
        return null;
    }

    private static async Task WaitAsync(KafkaNode node, long end)
    {
        await node.WaitForOffsetAsync(end, ReadTimeout);
        await node.Environment.OtherThread;
    }

    private static string CauseOf(RpcResult sent) => (sent.Response as AssignReplicasToDirsResponse)?.ErrorCode switch
    {
        null or ErrorCode.RequestTimedOut or ErrorCode.NotController when sent.Status != RpcStatus.UnsupportedVersion =>
            "the cluster has no active controller",
        ErrorCode.ClusterAuthorizationFailed => "this node lacks CLUSTER_ACTION on the cluster",
        _ => "the active controller is Apache Kafka or an earlier release",
    };
}
