using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Broker.Handlers.Controller;

/// <summary>Receives the DescribeLogDirs responses that brokers send to a dedicated controller, which may have no route
/// or login to ask them.</summary>
/// <remarks>They are a tagged field of an empty AssignReplicasToDirs request, which Apache Kafka ignores.</remarks>
internal sealed class DirReports
{
    private const int Tag = 10_001;

    /// <summary>Called on any thread with a broker's id and its report.</summary>
    public Action<int, DescribeLogDirsResponse>? Received { get; set; }

    public static AssignReplicasToDirsRequest RequestOf(int broker, long epoch, DescribeLogDirsResponse dirs) => new()
    {
        BrokerId = broker,
        BrokerEpoch = epoch,
        UnknownTags = new() { { Tag, VersionPrefixCodec.Encode(dirs, DescribeLogDirsResponse.HighestVersion) } },
    };

    public IRequestHandler Before(IRequestHandler assignReplicas) => new Handler(this, assignReplicas);

    private sealed class Handler(DirReports reports, IRequestHandler assignReplicas) : IRequestHandler
    {
        public ValueTask<IApiMessage?> HandleAsync(RequestContext context, IApiMessage request)
        {
            AssignReplicasToDirsRequest carrier = (AssignReplicasToDirsRequest)request;
            if (TaggedMessages.Read<DescribeLogDirsResponse>(carrier.UnknownTags, Tag) is not { } dirs)
            {
                return assignReplicas.HandleAsync(context, request);
            }

            reports.Received?.Invoke(carrier.BrokerId, dirs);
            return new(new AssignReplicasToDirsResponse());
        }
    }
}
