namespace KRaftSharp.Protocol.Records;

/// <summary>The result of validating a batch, with the bytes to append if it is valid.</summary>
public readonly record struct RecordValidationResult
{
    /// <summary>None when the batch may be appended.</summary>
    public RecordErrorKind Error { get; init; }

    /// <summary>The error message, or null.</summary>
    public string? Message { get; init; }

    /// <summary>The errors of individual records, or null.</summary>
    public IReadOnlyList<RecordError>? RecordErrors { get; init; }

    /// <summary>The batch with offsets, epoch and timestamps assigned. Refers to the caller's bytes or, if
    /// <see cref="IsRewritten"/>, to the validator's buffer, which is valid until its next call.</summary>
    public ReadOnlyMemory<byte> Batch { get; init; }

    public bool IsRewritten { get; init; }

    public long FirstOffset { get; init; }

    public long LastOffset { get; init; }

    public int RecordCount { get; init; }

    /// <summary>The greatest timestamp of the records; -1 when none has one.</summary>
    public long MaxTimestampMs { get; init; }

    /// <summary>The append time if the topic uses LogAppendTime; otherwise -1.</summary>
    public long LogAppendTimeMs { get; init; }

    public bool IsValid => Error == RecordErrorKind.None;

    internal static RecordValidationResult Rejected(
        RecordErrorKind errorKind, string message, IReadOnlyList<RecordError>? errors = null) =>
        new() { Error = errorKind, Message = message, RecordErrors = errors };
}
