using KRaftSharp.Broker.Network.Requests;

namespace KRaftSharp.Broker.Handlers;

/// <summary>The handler of an API that can be disabled. Kafka reports that before it checks any ACL.</summary>
internal interface IFeatureHandler : IRequestHandler
{
    bool IsEnabled { get; }
}
