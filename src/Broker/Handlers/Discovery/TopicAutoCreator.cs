using System.Collections.Concurrent;
using KRaftSharp.Broker.ControllerClient;
using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Broker.Handlers.Discovery;

/// <summary>Creates missing topics in the background (auto.create.topics.enable). The client finds them when it
/// retries.</summary>
internal sealed class TopicAutoCreator(Forwarder forwarder, bool isEnabled, int partitions, short replicationFactor)
{
    private const short RequestVersion = 7;
    private const int TimeoutMs = 30_000;
    private const int MaxInFlight = 1000;
    private readonly ConcurrentDictionary<string, bool> _inFlight = new(StringComparer.Ordinal);

    public void Create(IEnumerable<string> names, RequestContext context)
    {
        if (!isEnabled)
        {
            return;
        }

        CreateTopicsRequest request = new() { TimeoutMs = TimeoutMs };
        foreach (string name in names)
        {
            if (_inFlight.Count < MaxInFlight && _inFlight.TryAdd(name, true))
            {
                request.Topics.Add(new CreateTopicsRequest.CreatableTopic
                {
                    Name = name,
                    NumPartitions = partitions,
                    ReplicationFactor = replicationFactor,
                });
            }
        }

        if (request.Topics.Count > 0)
        {
            Forward(request, context);
        }
    }

    private void Forward(CreateTopicsRequest request, RequestContext context)
    {
        RequestHeader header = new()
        {
            RequestApiKey = (short)Protocol.ApiKey.CreateTopics,
            RequestApiVersion = RequestVersion,
            ClientId = context.Header.ClientId,
        };
        RequestContext own = new(context.Connection, header, RequestVersion, context.ReceivedAtMs, context.Batch);
        Task forwarding = forwarder.ForwardAsync(own, request).AsTask();
        forwarding.GetAwaiter().UnsafeOnCompleted(() =>
        {
            _ = forwarding.Exception;
            foreach (CreateTopicsRequest.CreatableTopic topic in request.Topics)
            {
                _inFlight.TryRemove(topic.Name, out _);
            }
        });
    }
}
