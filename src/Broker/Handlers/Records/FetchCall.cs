using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Broker.Replication;
using KRaftSharp.Broker.Replication.Reading;
using KRaftSharp.Broker.Replication.Sessions;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Topics;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Broker.Handlers.Records;

/// <summary>Runs a fetch, and finishes its response.</summary>
internal sealed class FetchCall : ReusedCall
{
    private const short FirstVersionWithHints = 16;

    private readonly ReplicaManager _replicas;
    private readonly RequestContext _context;
    private readonly FetchOperation _operation;
    private bool _isFollower;

    public FetchCall(ReplicaManager replicas, RequestContext context)
    {
        _replicas = replicas;
        _context = context;
        _operation = replicas.NewFetch(Complete);
    }

    public ValueTask<IApiMessage?> ReadAsync(in FetchPlan plan, in FetchParameters parameters)
    {
        _isFollower = parameters.IsFollower;
        ValueTask<IApiMessage?> response = NextResponse();
        _replicas.Fetch(_operation, plan, parameters, _context.ReceivedAtMs);
        return response;
    }

    public override void Abandon() => _operation.Waiter?.Expire();

    public override bool TryReset() => _operation.TryReset();

    protected override IApiMessage? Respond()
    {
        FetchResponse response = _operation.GetResponse();
        foreach (IDisposable lease in _operation.Leases)
        {
            _context.OnResponseSent(lease);
        }

        if (_context.Version >= FirstVersionWithHints)
        {
            AddHints(response);
        }

        return response;
    }

    private void AddHints(FetchResponse response)
    {
        var hints = new LeaderHints(_replicas, _context.ListenerName);
        foreach (FetchResponse.FetchableTopicResponse topic in response.Responses)
        {
            foreach (FetchResponse.PartitionData data in topic.Partitions)
            {
                if (data.ErrorCode is not (ErrorCode.NotLeaderOrFollower or ErrorCode.FencedLeaderEpoch)
                    || !_replicas.Image.Topics.TryGet(topic.TopicId, out TopicImage? image))
                {
                    continue;
                }

                (int leader, int epoch) = hints.LeaderOf(new TopicPartition(image.Name, data.PartitionIndex));
                data.CurrentLeader.LeaderId = leader;
                data.CurrentLeader.LeaderEpoch = epoch;
                if (!_isFollower)
                {
                    hints.AddEndpoint(
                        response.NodeEndpoints, leader, static node => node.NodeId,
                        static (id, host, port, rack) => new() { NodeId = id, Host = host, Port = port, Rack = rack });
                }
            }
        }
    }
}
