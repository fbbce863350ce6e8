using System.Text.RegularExpressions;
using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Broker.Transactions;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Patterns;
using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Broker.Handlers.Transactions;

/// <summary>ListTransactions v0-2 (KIP-664). New in v1: a filter by duration (KIP-994); v2: by a pattern of ids
/// (KIP-1152). </summary>
internal sealed class ListTransactionsHandler(TransactionCoordinator coordinator, TimeProvider time) : IRequestHandler
{
    private const long MaxMatchingBytes = 32 * 1024 * 1024;
    private static readonly TimeSpan MatchTimeout = TimeSpan.FromSeconds(1);

    public async ValueTask<IApiMessage?> HandleAsync(RequestContext context, IApiMessage request)
    {
        var list = (ListTransactionsRequest)request;
        Regex? pattern = null;
        if (list.TransactionalIdPattern is { Length: > 0 } text
            && (PatternCost.Check(text) is not null || !TryParse(text, out pattern)))
        {
            return new ListTransactionsResponse { ErrorCode = ErrorCode.InvalidRegularExpression };
        }

        if (await coordinator.ListAsync() is not { } all)
        {
            return new ListTransactionsResponse { ErrorCode = ErrorCode.CoordinatorLoadInProgress };
        }

        if (Select(all, pattern) is not { } matching)
        {
            return new ListTransactionsResponse { ErrorCode = ErrorCode.InvalidRegularExpression };
        }

        var response = new ListTransactionsResponse();
        HashSet<TransactionStatus> wanted = [];
        foreach (string name in list.StateFilters)
        {
            if (Enum.TryParse(name, out TransactionStatus status) && status.ToString() == name)
            {
                wanted.Add(status);
            }
            else
            {
                response.UnknownStateFilters.Add(name);
            }
        }

        HashSet<long> producerIds = [.. list.ProducerIdFilters];
        long now = time.WallClockMs();
        foreach (TransactionMetadata known in matching)
        {
            bool isWanted = known.Status != TransactionStatus.Dead
                && (producerIds.Count == 0 || producerIds.Contains(known.ProducerId))
                && (list.StateFilters.Count == 0 || wanted.Contains(known.Status))
                && (list.DurationFilter < 0 || now - known.StartTimestampMs > list.DurationFilter);
            if (isWanted)
            {
                response.TransactionStates.Add(new ListTransactionsResponse.TransactionStateValue
                {
                    TransactionalId = known.TransactionalId,
                    ProducerId = known.ProducerId,
                    TransactionState = known.Status.ToString(),
                });
            }
        }

        return response;
    }

    /// <summary>Returns the transactions whose ids match the pattern, or null if the matching takes too much memory or
    /// time. The regex engine builds states as it reads, and even a short pattern can need gigabytes of them for long
    /// ids.</summary>
    private static List<TransactionMetadata>? Select(List<TransactionMetadata> all, Regex? pattern)
    {
        if (pattern is null)
        {
            return all;
        }

        List<TransactionMetadata> matching = new(all.Count);
        long limit = GC.GetAllocatedBytesForCurrentThread() + MaxMatchingBytes;
        try
        {
            foreach (TransactionMetadata known in all)
            {
                if (pattern.IsMatch(known.TransactionalId))
                {
                    matching.Add(known);
                }

                if (GC.GetAllocatedBytesForCurrentThread() > limit)
                {
                    return null;
                }
            }
        }
        catch (RegexMatchTimeoutException)
        {
            return null;
        }

        return matching;
    }

    /// <summary>Compiles a pattern without backtracking, as Kafka does, so that matching takes linear time.</summary>
    private static bool TryParse(string text, out Regex? pattern)
    {
        try
        {
            pattern = new Regex(
                $@"\A(?:{text})\z", RegexOptions.NonBacktracking | RegexOptions.CultureInvariant, MatchTimeout);
            return true;
        }
        catch (Exception error) when (error is ArgumentException or NotSupportedException)
        {
            pattern = null;
            return false;
        }
    }
}
