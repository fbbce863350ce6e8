using KRaftSharp.Mirror.Connections;
using KRaftSharp.Protocol;

namespace KRaftSharp.Mirror.Commands;

/// <summary>An operation on mirrors, as the tool, a route or another broker gives it to a node.</summary>
/// <param name="Name">The mirror. Null asks for the status of all.</param>
internal sealed record MirrorCommand(MirrorAction Action, string? Name)
{
    public const int DefaultTimeoutMs = 10_000;
    public const int MaxTimeoutMs = 3_600_000;

    /// <summary>The time that a node may need beyond the timeout, to finish a change or to find the cause of its
    /// error.</summary>
    public const int GraceMs = 30_000;

    /// <summary>The time beyond the timeout for which a promotion continues to read a large source.</summary>
    public const int OvertimeMs = 120_000;

    /// <summary>The bootstrap servers of the source.</summary>
    public string? Source { get; init; }

    public SourceLogin? Login { get; init; }

    /// <summary>A regular expression. Null selects all topics.</summary>
    public string? Topics { get; init; }

    public bool CopiesAcls { get; init; }

    /// <summary>True if an alteration is to set <see cref="CopiesAcls"/>. The other members need no such flag, because
    /// null there means that the mirror keeps its value.</summary>
    public bool ChangesAcls { get; init; }

    public int TimeoutMs { get; init; } = DefaultTimeoutMs;

    /// <summary>True to continue although the plan names a loss.</summary>
    public bool AcceptsLoss { get; init; }

    public bool IsDryRun { get; init; }

    /// <summary>True if a dry run only makes the plan, and does not wait for the last records.</summary>
    public bool IsPlanOnly { get; init; }

    /// <summary>True if a comparison leaves out the topics that an earlier stage has promoted.</summary>
    public bool IsBeforePromotion { get; init; }

    /// <summary>The id of one comparison with the source. The CLI repeats the command with this id to get the progress,
    /// and gives it to the promotion that follows (<c>MirrorVerifications</c>).</summary>
    public long RunId { get; init; }

    internal OwnMessage<byte[], byte[]> Message =>
        Action == MirrorAction.Status ? OwnMessages.MirrorStatus : OwnMessages.MirrorCommand;

    /// <summary>The time after which a sender stops waiting for the result.</summary>
    internal TimeSpan Limit =>
        TimeSpan.FromMilliseconds(TimeoutMs + GraceMs + (Action == MirrorAction.Promote ? OvertimeMs : 0));
}

internal enum MirrorAction
{
    Status,
    Create,
    Promote,
    Failover,
    Delete,
    Alter,
    Verify,
}
