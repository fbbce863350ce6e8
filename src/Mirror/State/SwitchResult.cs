namespace KRaftSharp.Mirror.State;

/// <summary>The result of a failover.</summary>
/// <param name="Topics">The topics that it has made writable.</param>
/// <param name="Error">The cause for which other topics are not writable yet, or null.</param>
internal sealed record SwitchResult(
    IReadOnlyList<string> Topics, IReadOnlyList<AbortedTransactionPart> Aborted, string? Error);
