using KRaftSharp.Broker;
using KRaftSharp.Broker.Node;
using KRaftSharp.Operations.Balancing.Planning;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Server.Balancing;

/// <summary>Sends the sizes of this broker's replicas to the active controller every few seconds, for the balancer. A
/// dedicated controller cannot always ask for them, because it may have no route or no credentials for the brokers'
/// listeners. Thread-safe.</summary>
internal sealed class DirReporter : IDisposable
{
    public const long MaxPeriodMs = 5000;

    private readonly KafkaNode _node;
    private readonly ITimer _timer;

    public DirReporter(KafkaNode node, long periodMs)
    {
        _node = node;
        _timer = node.Environment.Time.CreateTimer(
            _ => Send(), null, TimeSpan.Zero, TimeSpan.FromMilliseconds(periodMs));
    }

    public void Dispose() => _timer.Dispose();

    private void Send()
    {
        int id = _node.Config.NodeId;
        long epoch = _node.Image.Cluster.Broker(id)?.Epoch ?? -1;
        DescribeLogDirsRequest request = BrokerDisks.Request(null);
        NodeCluster.RequestsOf(_node).Send<DescribeLogDirsResponse>(id, request, short.MaxValue, dirs =>
        {
            // If the broker could not describe its directories, send nothing. The next report follows in a few seconds.
            if (dirs is not null)
            {
                AssignReplicasToDirsRequest carrier =
                    new() { BrokerId = id, BrokerEpoch = epoch, UnknownTags = OwnMessages.DirReport.ToFields(dirs) };
                _node.ToController.Send(
                    carrier, AssignReplicasToDirsRequest.HighestVersion,
                    TimeSpan.FromMilliseconds(MaxPeriodMs), OnResult);
            }
        });
    }

    private void OnResult(RpcResult result)
    {
        using (result)
        {
            ErrorCode? error = (result.Response as AssignReplicasToDirsResponse)?.ErrorCode;
            _node.Conditions.ReportControllerRequest("report of sizes for the balancer", (Enum?)error ?? result.Status);
        }
    }
}
