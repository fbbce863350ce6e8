using KRaftSharp.Protocol;

namespace KRaftSharp.Server.Mirroring.Commands;

/// <summary>The result of a command: an error, a status or a change. A failover can have an error and a change.
/// </summary>
internal sealed record MirrorResult(ErrorCode Error = ErrorCode.None, string? Message = null)
{
    public List<MirrorStatus>? Mirrors { get; init; }

    public ChangedMirror? Change { get; init; }
}
