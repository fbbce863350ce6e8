using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Protocol;

/// <summary>Encodes and decodes response frames: length, header and body.</summary>
public static class ResponseFrame
{
    /// <summary>Decodes a frame without its length prefix. Ignores trailing bytes, as Kafka does.</summary>
    /// <param name="frame">Must outlive the body: its byte fields are slices.</param>
    /// <param name="key">The API of the request.</param>
    /// <param name="version">The version of the request.</param>
    public static bool TryDecode(
        ReadOnlyMemory<byte> frame,
        ApiKey key,
        short version,
        out ResponseHeader header,
        out IApiMessage? body,
        out WireError error)
    {
        var reader = new WireReader(frame);
        header = new ResponseHeader();
        body = null;
        ApiInfo? api = ApiTable.Get(key);
        if (api is null || !api.IsKnownVersion(version))
        {
            reader.Fail(api is null ? WireErrorKind.UnknownMessage : WireErrorKind.UnsupportedVersion);
        }
        else
        {
            header.Read(ref reader, api.ResponseHeaderVersion(version));
            body = MessageFactory.NewResponse(key);
            body!.Read(ref reader, version);
        }

        error = reader.Error;
        body = reader.HasError ? null : body;
        return body is not null;
    }

    /// <summary>Returns the body; null if the frame is malformed or belongs to another request.</summary>
    public static IApiMessage? Decode(ReadOnlyMemory<byte> frame, ApiKey key, short version, int correlationId) =>
        TryDecode(frame, key, version, out ResponseHeader header, out IApiMessage? body, out _)
        && header.CorrelationId == correlationId ? body : null;

    /// <summary>Explains an invalid frame length, which is often the start of another protocol's response.</summary>
    public static string DescribeInvalidLength(int length, int limit) => length switch
    {
        // "HTTP", "<!DO", "<htm"
        0x48545450 or 0x3C21444F or 0x3C68746D => $"{KnownCauses.HttpPort}; use the port of a Kafka listener",
        _ when length >> 16 == 0x1503 => $"this listener requires TLS{KnownCauses.SetSecurity} to SSL or SASL_SSL",
        _ => $"a response declares {length} bytes (the limit is {limit}); check that the port is a Kafka listener",
    };

    /// <summary>Encodes a frame with its length prefix. Large records are not copied and must stay valid until the
    /// caller disposes the frame.</summary>
    /// <exception cref="UnsupportedFieldException">A field is set that this version cannot carry.</exception>
    public static EncodedFrame Encode(IApiMessage body, short version, int correlationId) =>
        Encode(new ResponseHeader { CorrelationId = correlationId }, body, version);

    /// <summary>Encodes a frame with the given header.</summary>
    public static EncodedFrame Encode(ResponseHeader header, IApiMessage body, short version)
    {
        ApiInfo api = ApiTable.Get(body.Key) ?? throw new ArgumentException("Not a response.", nameof(body));
        return EncodedFrame.Build(
            header, api.ResponseHeaderVersion(version), body, version, RequestFrame.GatherThreshold);
    }
}
