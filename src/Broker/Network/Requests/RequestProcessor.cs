using System.Buffers.Binary;
using System.Text;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Primitives;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Broker.Network.Requests;

/// <summary>Decodes the requests of one kind of listener, finds their handlers and encodes the responses.</summary>
/// <remarks>Shared by all connections of its kind. Each connection has its own <see cref="RequestPipeline"/>.</remarks>
public sealed class RequestProcessor(HandlerTable table, TimeProvider time, ILogger logger)
{
    private const int FixedHeaderBytes = 8;
    private const int MaxLoggedIdBytes = 200;

    // Byte fields other than records are copied when written to a coordinator's log or sent to the controller.
    private const int CopiesOfFrame = 4;

    // A client repeats its id and the names of its topics in every request.
    private readonly StringCache _strings = new();

    public HandlerTable Table => table;

    internal TimeProvider Clock => time;

    internal OpenPipelines Pipelines { get; } = new();

    internal ClientTraffic ClientTraffic { get; } = new();

    /// <summary>Calls the handlers. Must be set before the first request.</summary>
    internal RequestInterceptor Intercept { get; set; } =
        static (context, request, handler) => handler.HandleAsync(context, request);

    public Action<ConnectionContext>? ConnectionClosed { get; init; }

    /// <summary>Creates the watcher of a connection. Null where nobody watches.</summary>
    internal Func<IRequestWatcher>? NewWatcher { get; init; }

    /// <summary>Receives the reason of a failed login, which no pipeline sees.</summary>
    internal Action<ConnectionContext, string>? LoginFailed { get; init; }

    /// <summary>Runs the encoding and sending of a response on another thread, so that it does not hold up the strand
    /// on which the request has completed. Null without spare cores.</summary>
    internal Action<Action>? Spread { get; init; }

    /// <summary>Tells whether the user of a connection may send <see cref="BrokerCalls"/>.</summary>
    internal Func<ConnectionContext, bool> MayActAsBroker { get; init; } = static _ => false;

    /// <summary>Null if no client quotas apply.</summary>
    public IRequestQuotas? Quotas { get; init; }

    /// <summary>Called with an exception that must stop the node.</summary>
    public Action<Exception>? OnFatalError { get; init; }

    /// <summary>Reads the API key of a frame that is not decoded yet; -1 when the frame is too short.</summary>
    internal static short KeyOf(ReadOnlyMemory<byte> frame) =>
        BinaryPrimitives.TryReadInt16BigEndian(frame.Span, out short key) ? key : (short)-1;

    /// <summary>Returns the memory for copies of a frame, which is known before the frame is read.</summary>
    internal static long CopiedBytes(short key, int frameBytes) =>
        key is < 0 or (short)ApiKey.Produce ? 0 : (long)frameBytes * CopiesOfFrame;

    /// <param name="maxElementBytes">The memory for elements at which to stop without a body.</param>
    internal DecodedRequest Decode(ConnectionContext connection, ReadOnlyMemory<byte> frame, long maxElementBytes)
    {
        if (frame.Length < FixedHeaderBytes)
        {
            BrokerLogMessages.FrameTooShort(logger, connection.ClientHost, connection.ListenerName, frame.Length);
            return default;
        }

        short key = KeyOf(frame);
        short version = BinaryPrimitives.ReadInt16BigEndian(frame.Span[2..]);
        if (table.Find(key) is not { } entry)
        {
            BrokerLogMessages.UnknownApi(logger, connection.ClientHost, connection.ListenerName, key, version);
            return default;
        }

        if (version < entry.Lowest || version > entry.Highest)
        {
            return OnUnsupportedVersion(connection, entry, frame, version);
        }

        long limit = connection.MaxRequestBytes;
        long copied = CopiedBytes(key, frame.Length);
        WireReader reader = new(frame, _strings)
        {
            MaxDecodedBytes = copied + Math.Min(limit - copied, maxElementBytes),
        };
        reader.TryCount(copied);
        if (!RequestFrame.TryDecode(ref reader, frame, out RequestHeader header, out IApiMessage? body, out var error)
            && error.Fault != WireErrorKind.TooLarge)
        {
            BrokerLogMessages.FrameMalformed(
                logger, connection.ClientHost, connection.ListenerName, entry.Key, version, error.Fault,
                error.Position);
            return default;
        }

        if (reader.DecodedBytes > limit)
        {
            LogOutOfMemory(
                connection, $"a {entry.Key} request of {frame.Length} bytes needs more than {limit} bytes of memory");
            return default;
        }

        connection.ClientId = header.ClientId;
        return new DecodedRequest(entry, header, body, version, reader.DecodedBytes, reader.DecodedBytes - copied);
    }

    internal void LogOutOfMemory(ConnectionContext connection, string reason) => BrokerLogMessages.ClosedForMemory(
        logger, connection.ListenerName, connection.ClientHost, connection.ClientPort, reason);

    /// <summary>Encodes the response. Returns false if the handler failed; the connection must then be
    /// closed.</summary>
    /// <param name="response">Null for a request without a response.</param>
    internal bool TryEncodeResponse(PendingRequest request, out OutgoingResponse? response)
    {
        response = null;
        try
        {
            IApiMessage? result = request.TakeResponse();
            request.ThrottleMs = Quotas?.Throttle(
                request.Context, request.Entry.Key, result, request.FrameBytes, request.Handling) ?? 0;
            request.Watch(result, hasFailed: false);
            ClientTraffic.Add(request.Context.ClientId, request.Entry.Key, result);
            response = result is null ? null : Encode(request.Context, result);
            return true;
        }
        catch (OperationCanceledException) when (request.Context.Connection.Memory is { IsClosed: true })
        {
            return false;
        }
        catch (OutOfMemoryException error)
        {
            LogOutOfMemory(request.Context.Connection, $"{request.Entry.Key} failed: {error.Message}");
            return false;
        }
        catch (Exception error) when (error is not InvariantViolationException)
        {
            BrokerLogMessages.HandlerFailed(logger, request.Entry.Key, request.Context.Version, error);
            request.Watch(null, hasFailed: true);
            return false;
        }
    }

    internal static OutgoingResponse Encode(RequestContext context, IApiMessage response)
    {
        EncodedFrame frame = ResponseFrame.Encode(response, context.Version, context.Header.CorrelationId);
        if (frame.SegmentCount == 1)
        {
            context.ReturnBuffers(); // the frame has a copy of all records
        }

        return new OutgoingResponse(frame, context.TakeBuffers());
    }

    /// <summary>Reads the client id, which has the same place and form in the header of every version.</summary>
    internal static string ClientIdOf(ReadOnlySpan<byte> frame)
    {
        ReadOnlySpan<byte> field = frame[FixedHeaderBytes..];
        return BinaryPrimitives.TryReadInt16BigEndian(field, out short length)
            && length > 0 && length <= field.Length - sizeof(short)
            ? Encoding.UTF8.GetString(field.Slice(sizeof(short), Math.Min((int)length, MaxLoggedIdBytes)))
            : "";
    }

    /// <summary>Rejects an unsupported version. Only ApiVersions gets a response: its supported range, at version 0
    /// (KIP-35, KIP-511).</summary>
    private DecodedRequest OnUnsupportedVersion(
        ConnectionContext connection, HandlerEntry entry, ReadOnlyMemory<byte> frame, short version)
    {
        if (entry.Key != ApiKey.ApiVersions)
        {
            BrokerLogMessages.UnsupportedVersion(
                logger, connection.ClientHost, connection.ListenerName, entry.Key, version, ClientIdOf(frame.Span));
            return default;
        }

        RequestHeader header = new()
        {
            RequestApiKey = (short)entry.Key,
            RequestApiVersion = version,
            CorrelationId = BinaryPrimitives.ReadInt32BigEndian(frame.Span[4..]),
        };
        HandlerEntry error = entry with { Handler = new UnsupportedApiVersionsHandler(entry) };
        return new DecodedRequest(error, header, new ApiVersionsRequest(), Version: 0, Bytes: 0, ElementBytes: 0);
    }

    private sealed class UnsupportedApiVersionsHandler(HandlerEntry entry) : IRequestHandler
    {
        public ValueTask<IApiMessage?> HandleAsync(RequestContext context, IApiMessage request)
        {
            ApiVersionsResponse response = new() { ErrorCode = ErrorCode.UnsupportedVersion };
            response.ApiKeys.Add(new ApiVersionsResponse.ApiVersion
            {
                ApiKey = (short)entry.Key,
                MinVersion = entry.Lowest,
                MaxVersion = entry.Highest,
            });
            return new ValueTask<IApiMessage?>(response);
        }
    }
}
