namespace KRaftSharp.Mirror.Commands;

/// <summary>The state of the comparison of a mirror with its source.</summary>
/// <param name="Part">The progress, from 0 to 1.</param>
/// <param name="Bytes">The bytes that were read on both sides.</param>
/// <param name="Findings">Empty until it is done.</param>
internal sealed record VerifyReport(bool IsDone, int Partitions, double Part, long Bytes, List<VerifyFinding> Findings);

/// <summary>Offsets at which a copy is not known to equal its source.</summary>
/// <param name="Partition">-1 for the whole topic.</param>
/// <param name="End">The offset after the range. Both offsets are -1 if they are not known.</param>
/// <param name="State">One of <see cref="VerifyStates"/>.</param>
internal sealed record VerifyFinding(string Topic, int Partition, long First, long End, string State, string Detail)
{
    private const string LateDetail = "only the source has these records: they were not copied before the switch";

    internal bool IsLate => Detail == LateDetail;

    public static VerifyFinding Late(string topic, int partition, long first, long end) =>
        new(topic, partition, first, end, VerifyStates.Missing, LateDetail);
}

internal static class VerifyStates
{
    public const string Missing = "missing";
    public const string Extra = "extra";
    public const string Different = "different";
    public const string Uncompared = "uncompared";
}
