using KRaftSharp.Log.Conditions;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Metadata;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Broker.Transactions;

/// <summary>The services of a <see cref="MarkerSender"/>.</summary>
internal sealed record MarkerSenderServices
{
    public required Func<MetadataImage> Image { get; init; }

    /// <summary>Sends to any broker, including this one, on the connection with the given index. Calls back once on
    /// any thread, with null if there is no response.</summary>
    public required Action<int, int, WriteTxnMarkersRequest, Action<WriteTxnMarkersResponse?>> Send { get; init; }

    /// <summary>Runs work on another thread. Null without spare cores.</summary>
    public Action<Action>? Spread { get; init; }

    public required TimeProvider Time { get; init; }

    public required ILogger Logger { get; init; }

    public required ConditionBoard Conditions { get; init; }

    public required Action<Exception> OnFatalError { get; init; }
}
