namespace KRaftSharp.Mirror.Commands;

/// <summary>A mirror as users see it. It has no part of the login.</summary>
/// <param name="Pattern">The regular expression of the topics, or null for all.</param>
/// <param name="Warnings">The errors of the last round of <c>MirrorSync</c>, and the losses that nobody has
/// accepted.</param>
/// <param name="Errors">The number of reasons, apart from the lag, why the mirror is not a complete copy.</param>
/// <param name="MirrorId">Differs for a later mirror of the same name.</param>
internal sealed record MirrorStatus(
    string Mirror, string Source, string SourceClusterId, string? Pattern, bool Acls, List<TopicStatus> Topics,
    List<string> Warnings, int Errors = 0, string? MirrorId = null);

/// <param name="State">One of <see cref="TopicStates"/>.</param>
/// <param name="Lag">The offsets of the source that consumers cannot read here yet; -1 if unknown.</param>
/// <param name="Lost">The offsets that the source deleted too early, or that were given up.</param>
/// <param name="Reason">The cause of the state, or a warning.</param>
/// <param name="LagAgeMs">The time since the copy was last complete.</param>
/// <param name="Copied">The offsets between the start and the end of the copy.</param>
/// <param name="SilentMs">The time since the last response of the source; null if no leader here asks it.</param>
internal sealed record TopicStatus(
    string Topic, string State, long Lag, long Lost, string? Reason, long LagAgeMs = 0, long Copied = 0,
    long? SilentMs = null)
{
    public const long UnknownLag = -1;
}

internal static class TopicStates
{
    public const string Mirroring = "mirroring";
    public const string Unreachable = "unreachable";
    public const string Stopped = "stopped";
    public const string Writable = "writable";

    public static IReadOnlyList<string> All { get; } = [Mirroring, Unreachable, Stopped, Writable];
}
