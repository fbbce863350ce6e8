using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Broker.Network.Requests;

/// <summary>The result of decoding a frame; the default for a frame that closes the connection.</summary>
/// <param name="Body">Null if decoding stopped at a limit. The sizes are then those known so far.</param>
/// <param name="Bytes">The estimated memory of the objects that are made for the request.</param>
/// <param name="ElementBytes">That memory without the copies of the frame, which lengthen no garbage collection.
/// </param>
internal readonly record struct DecodedRequest(
    HandlerEntry Entry, RequestHeader Header, IApiMessage? Body, short Version, long Bytes, long ElementBytes);
