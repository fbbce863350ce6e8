namespace KRaftSharp.Tiering.Rules;

/// <summary>Decides in which rounds of <c>TierManager</c> the store is listed and compared with the catalog, by
/// <c>OrphanSweep</c> and <c>CopyWatch</c>.</summary>
internal static class SweepRule
{
    // Ten minutes and six hours, at the default interval.
    private const int FirstRound = 20;
    private const int RoundsBetween = 720;

    public static bool IsRegular(long round) => round % RoundsBetween == FirstRound;

    /// <summary>Tests for the more frequent rounds in which a node looks again if its last comparison has found a
    /// problem, so that the health report clears soon after a repair.</summary>
    public static bool IsRepeat(long round) => round % FirstRound == 0;
}
