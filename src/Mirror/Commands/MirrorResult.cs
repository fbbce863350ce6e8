using KRaftSharp.Protocol;

namespace KRaftSharp.Mirror.Commands;

/// <summary>The result of a command: an error, a status, a comparison or a change. An unfinished failover has an
/// error and a change, and so has a command that its plan refuses.</summary>
internal sealed record MirrorResult(ErrorCode Error = ErrorCode.None, string? Message = null)
{
    public List<MirrorStatus>? Mirrors { get; init; }

    public ChangedMirror? Change { get; init; }

    public VerifyReport? Verification { get; init; }

    /// <summary>Returns null if the change is only a plan.</summary>
    public ChangedMirror? ChangeMadeBy(MirrorCommand command) =>
        command.IsDryRun || Error == ErrorCode.PolicyViolation ? null : Change;
}
