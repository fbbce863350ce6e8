using KRaftSharp.Protocol;

namespace KRaftSharp.Broker.Watching.Clients;

/// <summary>Decides which errors of one connection are news, which means worth an event for the operator. Not
/// thread-safe.</summary>
/// <remarks>Many errors are normal. A client retries after COORDINATOR_LOAD_IN_PROGRESS, and REBALANCE_IN_PROGRESS is
/// just a step of the protocol. So an error that clients retry is news only when it has lasted for 10 s without a
/// success. An error that they do not retry is news at once.</remarks>
internal sealed class ErrorNews
{
    public const long LastingMs = 10_000;

    private const long MaxPauseMs = 60_000;
    private const int MaxStreaks = 8;

    private Dictionary<(ApiKey, ResultPlace), (long FirstMs, long LastMs)>? _streaks;

    public void OnSuccess(ApiKey api, in ResultPlace place)
    {
        if (_streaks is { Count: > 0 } && _streaks.Remove((api, place)) && _streaks.Count == 0)
        {
            _streaks = null;
        }
    }

    public bool IsNews(ApiKey api, in ResultPlace place, ErrorCode error, long nowMs)
    {
        if (IsProtocol(api, error))
        {
            return false;
        }

        // CORRUPT_MESSAGE is news at once. It counts as retriable only because the bytes may have been damaged on the
        // network.
        if (!ErrorCodes.IsRetriable(error) || error == ErrorCode.CorruptMessage)
        {
            return true;
        }

        _streaks ??= [];
        foreach (var old in _streaks.Where(one => nowMs - one.Value.LastMs > MaxPauseMs))
        {
            _streaks.Remove(old.Key);
        }

        bool isKnown = _streaks.TryGetValue((api, place), out var streak);
        if (isKnown || _streaks.Count < MaxStreaks)
        {
            _streaks[(api, place)] = (isKnown ? streak.FirstMs : nowMs, nowMs);
        }

        return isKnown && nowMs - streak.FirstMs >= LastingMs && !IsMove(error);
    }

    // True for an error after which a client goes to another node. Such an error is never news. This connection sees no
    // success between two changes of the leader, so two of them would look like one lasting failure.
    private static bool IsMove(ErrorCode error) => error is ErrorCode.NotLeaderOrFollower or ErrorCode.NotCoordinator
        or ErrorCode.NotController or ErrorCode.FencedLeaderEpoch;

    /// <summary>True for an error that is a step of the protocol, or the answer to a question.</summary>
    private static bool IsProtocol(ApiKey api, ErrorCode error) => error switch
    {
        ErrorCode.MemberIdRequired or ErrorCode.RebalanceInProgress or ErrorCode.StaleMemberEpoch
            or ErrorCode.FencedMemberEpoch or ErrorCode.DuplicateSequenceNumber or ErrorCode.OperationNotAttempted
            or ErrorCode.RebootstrapRequired or ErrorCode.UnknownSubscriptionId or ErrorCode.ConcurrentTransactions
            or ErrorCode.FetchSessionIdNotFound or ErrorCode.InvalidFetchSessionEpoch or ErrorCode.ResourceNotFound
            or ErrorCode.TransactionalIdNotFound or ErrorCode.SecurityDisabled => true,
        ErrorCode.UnknownMemberId or ErrorCode.IllegalGeneration =>
            api is not (ApiKey.OffsetCommit or ApiKey.TxnOffsetCommit),
        ErrorCode.GroupIdNotFound => api is not (ApiKey.ConsumerGroupHeartbeat or ApiKey.ShareGroupHeartbeat
            or ApiKey.StreamsGroupHeartbeat or ApiKey.OffsetCommit),
        ErrorCode.UnsupportedVersion => api is ApiKey.ApiVersions or ApiKey.ConsumerGroupDescribe
            or ApiKey.ShareGroupDescribe or ApiKey.StreamsGroupDescribe,
        _ => false,
    };
}
