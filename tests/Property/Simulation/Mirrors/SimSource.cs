using KRaftSharp.Mirror.Sources;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Tests.Property.Simulation.Mirrors;

/// <summary>A node's connections to the source, over the simulated network.</summary>
/// <param name="isOld">True to use only the versions of Kafka 2.1, which has no topic ids.</param>
internal sealed class SimSource(ITransport transport, bool isOld) : IMirrorSource
{
    public IRpcChannel Open(PeerEndpoint target, string purpose) =>
        isOld ? new OldChannel(transport.Open(target, purpose)) : transport.Open(target, purpose);

    public string? ErrorOf(PeerEndpoint target) => null;

    public void Dispose()
    {
    }

    private sealed class OldChannel(IRpcChannel inner) : IRpcChannel
    {
        public PeerEndpoint Target => inner.Target;

        public void Send(IApiMessage request, short maxVersion, TimeSpan timeout, Action<RpcResult> completion) =>
            inner.Send(request, Math.Min(maxVersion, VersionOf(request.Key)), timeout, result =>
            {
                (result.Response as ApiVersionsResponse)?.ApiKeys.ForEach(
                    api => api.MaxVersion = Math.Min(api.MaxVersion, VersionOf((ApiKey)api.ApiKey)));
                completion(result);
            });

        public void Disconnect() => inner.Disconnect();

        public void Dispose() => inner.Dispose();

        private static short VersionOf(ApiKey key) => key switch
        {
            ApiKey.Fetch => 10,
            ApiKey.Metadata => 7,
            ApiKey.ListOffsets => 4,
            _ => 2,
        };
    }
}
