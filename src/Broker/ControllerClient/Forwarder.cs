using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Responses;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Metadata.Loading;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Broker.ControllerClient;

/// <summary>Forwards client requests to the active controller in an Envelope with the client's principal
/// (KIP-590).</summary>
/// <remarks>Clients send requests such as CreateTopics to any broker, but only the controller can decide them. The
/// response then waits, for at most a second, until this node's metadata has the change. So a client that creates a
/// topic and then asks the same broker for it finds the topic. Kafka responds at once.</remarks>
public sealed class Forwarder(ControllerChannel channel, MetadataLoader loader, TimeSpan timeout)
{
    /// <summary>The longest wait for this node's metadata. The change is already committed, so a node whose metadata
    /// lags must not make the client time out.</summary>
    private static readonly TimeSpan MaxMetadataWait = TimeSpan.FromSeconds(1);

    /// <summary>The metadata offset for which the last request has waited. If this node has still not reached it, its
    /// metadata is stuck.</summary>
    private long _awaitedOffset;

    /// <summary>Returns the controller's response, or REQUEST_TIMED_OUT for every item after the timeout.</summary>
    /// <exception cref="IOException">The controller does not support this version. The connection must be
    /// closed.</exception>
    public async ValueTask<IApiMessage?> ForwardAsync(RequestContext context, IApiMessage request)
    {
        (ErrorCode error, short version) = await ChooseVersionAsync(request.Key, context.Version);
        if (error != ErrorCode.None)
        {
            return ErrorResponses.Create(request, error, version: context.Version);
        }

        if (TryEncode(context, request, version) is not { } encoded)
        {
            return ErrorResponses.Create(request, ErrorCode.UnsupportedVersion, version: context.Version);
        }

        EnvelopeRequest envelope = new()
        {
            RequestData = encoded,
            RequestPrincipal = PrincipalCodec.Encode(context.Principal, context.Connection.IsTokenAuthenticated),
            ClientHostAddress = context.Connection.ClientAddress.GetAddressBytes(),
        };
        using RpcResult result = await channel.SendAsync(envelope, EnvelopeRequest.HighestVersion, timeout);
        if (result.Status != RpcStatus.Ok)
        {
            return ErrorResponses.Create(request, ErrorCode.RequestTimedOut, version: context.Version);
        }

        EnvelopeResponse response = (EnvelopeResponse)result.Response!;
        if (response.ErrorCode == ErrorCode.UnsupportedVersion)
        {
            throw new IOException($"the controller does not serve {request.Key} version {version}");
        }

        if (response.ErrorCode != ErrorCode.None || response.ResponseData is not { } data)
        {
            return ErrorResponses.Create(request, ErrorCode.UnknownServerError, version: context.Version);
        }

        // The decoded message refers to these bytes and outlives the receive buffer.
        byte[] copy = data.ToArray();
        if (!IsRead(request.Key) && OwnMessages.CommittedOffset.Read(response.UnknownTags) is { } endOffset)
        {
            await WaitForChangeAsync(endOffset);
        }

        return ResponseFrame.TryDecode(copy, request.Key, version, out _, out IApiMessage? body, out _)
            ? ForClient(body, context.Version)
            : ErrorResponses.Create(request, ErrorCode.UnknownServerError, version: context.Version);
    }

    /// <summary>Lowers the client's version to the controller's. The client has negotiated only with this node.
    /// </summary>
    private async ValueTask<(ErrorCode Error, short Version)> ChooseVersionAsync(ApiKey key, short wanted)
    {
        // If the cluster has the latest metadata.version, the controller cannot be of an older release, so there is no
        // need to ask for its versions.
        FeaturesImage features = loader.Current.Features;
        if (!features.HasMetadataVersion || features.MetadataVersion >= MetadataVersion.LatestProduction)
        {
            return (ErrorCode.None, wanted);
        }

        using RpcResult result = await channel.SendAsync(new ApiVersionsRequest(), 0, timeout);
        if (result.Response is not ApiVersionsResponse versions)
        {
            return (ErrorCode.RequestTimedOut, wanted);
        }

        return versions.ApiKeys.Find(api => api.ApiKey == (short)key) is { } served
            ? (ErrorCode.None, Math.Min(wanted, served.MaxVersion))
            : (ErrorCode.UnsupportedVersion, wanted);
    }

    /// <summary>Waits until this node's metadata has reached an offset. It does not wait if the last wait was in vain
    /// and its offset is still not reached, because every request would then take the whole limit.</summary>
    private async Task WaitForChangeAsync(long endOffset)
    {
        if (loader.Current.Provenance.EndOffset >= Volatile.Read(ref _awaitedOffset))
        {
            await loader.WaitForOffsetAsync(endOffset, MaxMetadataWait);
            Volatile.Write(ref _awaitedOffset, endOffset);
        }
    }

    private static bool IsRead(ApiKey key) => key is ApiKey.DescribeQuorum or ApiKey.ListPartitionReassignments;

    private static IApiMessage? ForClient(IApiMessage? response, short version)
    {
        // From version 2, a client reads only the top-level error. An older controller reports a refusal in the result
        // of each feature, so copy it to the top, or it would look like a success.
        if (response is UpdateFeaturesResponse update && version >= 2
            && update.Results.Find(static result => result.ErrorCode != ErrorCode.None) is { } failed)
        {
            (update.ErrorCode, update.ErrorMessage) = (failed.ErrorCode, failed.ErrorMessage);
        }

        return response;
    }

    private static byte[]? TryEncode(RequestContext context, IApiMessage request, short version)
    {
        try
        {
            using EncodedFrame frame = RequestFrame.Encode(
                request, version, context.Header.CorrelationId, context.Header.ClientId);
            return frame.ToArray()[sizeof(int)..];
        }
        catch (UnsupportedFieldException)
        {
            return null;
        }
    }
}
