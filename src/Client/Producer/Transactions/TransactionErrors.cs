using KRaftSharp.Protocol;

namespace KRaftSharp.Client.Producer.Transactions;

/// <summary>Classifies errors as fatal or abortable (KIP-1050).</summary>
internal static class TransactionErrors
{
    /// <summary>True for a fatal Produce error. For an old epoch, the coordinator decides on fencing.</summary>
    public static bool IsFatalOnProduce(ErrorCode error) => error is ErrorCode.ProducerFenced
        or ErrorCode.TransactionalIdAuthorizationFailed or ErrorCode.ClusterAuthorizationFailed
        or ErrorCode.UnsupportedVersion or ErrorCode.InvalidProducerIdMapping;

    /// <summary>True for a fatal error when adding partitions or offsets.</summary>
    public static bool IsFatalOnAdd(ErrorCode error) => error is ErrorCode.ProducerFenced
        or ErrorCode.InvalidProducerEpoch or ErrorCode.InvalidTxnState
        or ErrorCode.TransactionalIdAuthorizationFailed or ErrorCode.UnsupportedVersion
        or ErrorCode.UnsupportedForMessageFormat;

    /// <summary>True for a fatal error when ending a transaction.</summary>
    public static bool IsFatalOnEnd(ErrorCode error) => error is not (ErrorCode.TransactionAbortable
        or ErrorCode.InvalidProducerIdMapping or ErrorCode.UnknownProducerId);

    /// <summary>True when the next transaction needs a new producer id or epoch (KIP-360).</summary>
    public static bool NeedsNewIdentity(ErrorCode error) => error is ErrorCode.InvalidProducerIdMapping
        or ErrorCode.UnknownProducerId or ErrorCode.OutOfOrderSequenceNumber or ErrorCode.InvalidProducerEpoch;

    /// <summary>Adds a likely cause to the message. A broker reports an expired transaction with one of these error
    /// codes, but does not mention the expiry.</summary>
    public static string? Explain(ErrorCode error, string? message)
    {
        const string Cause = "The coordinator may have aborted the transaction after transaction.timeout.ms";
        return error is ErrorCode.InvalidTxnState or ErrorCode.InvalidProducerEpoch or ErrorCode.ProducerFenced
            && message?.EndsWith(Cause, StringComparison.Ordinal) != true
                ? $"{(message ?? ErrorCodes.Message(error)).TrimEnd('.')}. {Cause}"
                : message;
    }
}
