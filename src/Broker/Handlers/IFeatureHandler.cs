using KRaftSharp.Broker.Network.Requests;

namespace KRaftSharp.Broker.Handlers;

/// <summary>The handler of an API that can be disabled. As in Kafka, a request for a disabled API gets
/// UNSUPPORTED_VERSION before the API's ACLs are checked.</summary>
internal interface IFeatureHandler : IRequestHandler
{
    bool IsEnabled { get; }
}
