using System.Net.Sockets;
using KRaftSharp.Client.Security;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Connections;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Security;

namespace KRaftSharp.Client.Network;

/// <summary>A connection that has completed its handshake: TLS, ApiVersions and SASL.</summary>
/// <param name="LifetimeMs">The lifetime of the SASL session; 0 for no limit (KIP-368).</param>
internal sealed record ChannelConnection(SocketLink Link, NegotiatedVersions Versions, long LifetimeMs)
{
    public const string MayRequireSasl =
        $"the broker closed the connection at the first request{KnownCauses.SetSecurity} if it requires SASL";

    private const int HandshakeId = NegotiatedVersions.HandshakeCorrelationId;

    public static async Task<ChannelConnection> OpenAsync(
        Dialer dialer, BrokerAddress address, ClientOptions options, SetupProgress setup,
        CancellationToken cancellation)
    {
        // Some gateways close the connection at an ApiVersions version that they do not know.
        foreach (short version in new short[] { ApiTable.Get(ApiKey.ApiVersions)!.HighestVersion, 3, 0 })
        {
            SocketLink link = await SocketLink.ConnectAsync(dialer, address, options, setup, cancellation).NoContext();
            NegotiatedVersions? versions = null;
            try
            {
                using CancellationTokenRegistration abort = cancellation.Register(link.Dispose);
                setup.Enter(SetupStep.Versions);
                versions = await NegotiatedVersions.RequestAsync(version, ExchangeAsync).NoContext();
                long lifetimeMs = 0;
                if (options.UsesSasl)
                {
                    setup.Enter(SetupStep.Login);
                    lifetimeMs = await SaslLogin.RunAsync(
                        CallAsync, versions, SaslClients.Create(options.Sasl!, address.Host), cancellation).NoContext();
                }

                return options.Observer?.Admit(
                    address, await AskForClusterAsync(CallAsync, versions, options).NoContext()) is { } refusal
                    ? throw new IOException(refusal)
                    : new ChannelConnection(link, versions, lifetimeMs);
            }
            catch (Exception error)
            {
                link.Dispose();
                cancellation.ThrowIfCancellationRequested();
                if (versions is not null || error is not (IOException or SocketException))
                {
                    throw;
                }
            }

            async Task<byte[]> ExchangeAsync(IApiMessage request, short at)
            {
                link.Requests.Add(RequestFrame.Encode(request, at, HandshakeId, options.ClientId));
                await link.FlushAsync().NoContext();
                using FrameBytes frame = await link.ReceiveAsync().NoContext()
                    ?? throw new IOException($"the connection was closed during {request.Key}");
                return frame.Memory.ToArray();
            }

            async Task<IApiMessage> CallAsync(IApiMessage request, short at) =>
                ResponseFrame.Decode(await ExchangeAsync(request, at).NoContext(), request.Key, at, HandshakeId)
                ?? throw new InvalidDataException($"the response to {request.Key} v{at} is malformed");
        }

        throw new EarlyCloseException(
            "the connection was closed before the first response; check that the port is a Kafka listener, and "
            + (options.UsesTls
                ? "that the client certificate (ssl.keystore.location) is set and in the broker's truststore"
                : "set security.protocol if it requires TLS"));
    }

    /// <summary>Adds a request to the next write. Returns null, or the reason why the broker cannot take it.</summary>
    public string? TryEncode(PendingCall call, string clientId)
    {
        if (!Versions.TryChoose(call.Request.Key, call.Versions.Lowest, call.Versions.Highest, out short version))
        {
            return Explain(call.Request.Key);
        }

        try
        {
            Link.Requests.Add(RequestFrame.Encode(call.Request, version, call.CorrelationId, clientId));
            call.Version = version;
            return null;
        }
        catch (UnsupportedFieldException error)
        {
            return error.Message;
        }
    }

    private static async Task<MetadataResponse?> AskForClusterAsync(
        Func<IApiMessage, short, Task<IApiMessage>> call, NegotiatedVersions versions, ClientOptions options)
    {
        try
        {
            // Version 4 is the first that can forbid topic creation.
            return versions.TryChoose(ApiKey.Metadata, 4, short.MaxValue, out short version)
                ? (MetadataResponse)await call(
                    new MetadataRequest { Topics = [], AllowAutoTopicCreation = false }, version).NoContext()
                : null;
        }
        catch (Exception error) when (error is IOException or SocketException && !options.UsesSasl)
        {
            throw new EarlyCloseException(MayRequireSasl, error);
        }
    }

    private string Explain(ApiKey key) => Versions.Explain(key)
        + (key is ApiKey.JoinGroup or ApiKey.OffsetFetch or ApiKey.InitProducerId or ApiKey.TxnOffsetCommit
            ? "; groups and transactions need a broker of Kafka 2.8 or later"
            : "");
}
