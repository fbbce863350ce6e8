using KRaftSharp.Protocol;

namespace KRaftSharp.Client;

/// <summary>An error from a broker, or a failure to reach one.</summary>
/// <remarks>If no response arrived, <see cref="Code"/> is <see cref="ErrorCode.NetworkException"/> or
/// <see cref="ErrorCode.RequestTimedOut"/>. The request may still have been executed.</remarks>
public sealed class KafkaException : Exception, ITransientError
{
    public KafkaException()
        : this(ErrorCode.UnknownServerError)
    {
    }

    public KafkaException(string message)
        : this(ErrorCode.UnknownServerError, message)
    {
    }

    public KafkaException(string message, Exception innerException)
        : base(message, innerException) => Code = ErrorCode.UnknownServerError;

    public KafkaException(ErrorCode code, string? message = null)
        : base(string.IsNullOrEmpty(message) ? ErrorCodes.Message(code) : message) => Code = code;

    public ErrorCode Code { get; }

    /// <summary>True when the same request may succeed later.</summary>
    public bool IsRetriable => ErrorCodes.IsRetriable(Code);

    /// <summary>True when the client stays usable and the cause can end without a change to the application: a
    /// retriable error, a failure inside a broker, a missing right, a rejected login or a full group.</summary>
    public bool IsTransient => !IsFatal && ErrorRules.IsTransient(Code);

    /// <summary>True when the open transaction has failed. Abort it to continue with this producer
    /// (KIP-1050).</summary>
    public bool IsAbortable { get; internal init; }

    /// <summary>True when the client is unusable, like a fenced transactional producer (KIP-1050). Close it and create
    /// a new one.</summary>
    public bool IsFatal { get; internal init; }
}
