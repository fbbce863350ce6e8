using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Broker.Network.Requests;

/// <summary>The result of decoding a frame. Without a body, the connection has to be closed, unless
/// <see cref="IsHeavy"/>.</summary>
/// <param name="Bytes">The estimated memory of the objects that are made for the request.</param>
internal readonly record struct DecodedRequest(
    HandlerEntry Entry, RequestHeader Header, IApiMessage? Body, short Version, long Bytes)
{
    /// <summary>True when decoding stopped because it belongs in a lane for larger requests.</summary>
    public bool IsHeavy { get; init; }
}
