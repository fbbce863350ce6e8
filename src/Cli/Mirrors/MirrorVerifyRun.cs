using System.Security.Cryptography;
using KRaftSharp.Cli.Output;
using KRaftSharp.Mirror.Commands;
using KRaftSharp.Operations;

namespace KRaftSharp.Cli.Mirrors;

/// <summary>Has a broker compare a mirror with its source, and shows the progress and the findings.</summary>
internal sealed class MirrorVerifyRun(ToolContext context, string mirror, string? topics)
{
    public long RunId { get; } = BitConverter.ToInt64(RandomNumberGenerator.GetBytes(sizeof(long)));

    /// <inheritdoc cref="MirrorCommand.IsBeforePromotion"/>
    public bool IsBeforePromotion { get; init; }

    /// <summary>Runs <c>mirror verify</c>.</summary>
    public async Task<int> RunAsync(CancellationToken cancellation)
    {
        List<VerifyFinding> findings = await CompareAsync(cancellation);
        if (findings.Count > 0 || context.Screen.IsJson || context.Screen.IsTsv)
        {
            context.Screen.Show(new Report("topic", "partition", "first", "last", "state", "description").AddRange(
                findings.Select(Cell[] (one) =>
                [
                    one.Topic, NumberOf(one.Partition), NumberOf(one.First), NumberOf(one.End - 1),
                    ((Cell)one.State).As(one.State == VerifyStates.Uncompared ? Tone.Warning : Tone.Bad), one.Detail,
                ])));
        }

        return findings.Count == 0 ? 0 : throw new ToolException(Summary(findings), HintFor(findings));

        static Cell NumberOf(long value) => value < 0 ? Cell.None : value;
    }

    /// <summary>
    /// Compares the copy with its source before a promotion. The findings go to standard error, so that the promotion's
    /// standard output is the same as without the comparison.
    /// </summary>
    /// <exception cref="ToolException">The copy is not known to be equal, and the user has not accepted that.
    /// </exception>
    public async Task RequireEqualAsync(bool acceptsLoss, CancellationToken cancellation)
    {
        List<VerifyFinding> findings = await CompareAsync(cancellation);
        foreach (VerifyFinding one in findings)
        {
            string place = one.Partition < 0 ? $"topic {one.Topic}" : $"{one.Topic}-{one.Partition}";
            string offsets = one.First < 0 ? "" : $", offsets {one.First} to {one.End - 1}";
            context.Warn($"warning: {one.State}: {place}{offsets}: {one.Detail}");
        }

        if (findings.Count > 0 && !acceptsLoss)
        {
            throw new ToolException(
                $"no topic was promoted: {Summary(findings)}", $"{HintFor(findings)}. Or add --accept-loss");
        }
    }

    private static bool Differs(VerifyFinding finding) => finding.State != VerifyStates.Uncompared;

    private static string Summary(List<VerifyFinding> findings) => findings.Exists(Differs)
        ? "the copy differs from its source in "
            + Amounts.Of(findings.Where(Differs).DistinctBy(one => one.Topic).Count(), "topic")
        : $"{Amounts.Of(findings.Count, "partition")} could not be compared to the end";

    private string HintFor(List<VerifyFinding> findings) => findings switch
    {
        _ when findings.Exists(one => one.IsLate) =>
            "move the clients that still write to the source, and send those records again",
        _ when findings.Exists(one => Differs(one) && one.First >= 0) =>
            "read these offsets on both sides. If the source is right and the topic is still read-only, delete the "
            + "topic here; it is copied again",
        _ => $"'kraftsharp mirror status {mirror}' shows why a topic does not follow its source",
    };

    private async Task<List<VerifyFinding>> CompareAsync(CancellationToken cancellation)
    {
        await using MirrorCalls calls = new(context);
        MirrorCommand command =
            new(MirrorAction.Verify, mirror) { Topics = topics, RunId = RunId, IsBeforePromotion = IsBeforePromotion };
        VerifyReport report;
        using (ProgressLine line = new(context.Configuration) { PrintLine = context.Warn })
        {
            while ((report = (await calls.RunAsync(command, cancellation)).Verification!) is { IsDone: false })
            {
                line.Update(report.Part, 1, $"comparing {Amount()}");
            }
        }

        if (report.Findings.Count == 0)
        {
            context.Warn($"the copy equals its source: compared {Amount()}");
        }

        return report.Findings;

        string Amount() => $"{Amounts.Of(report.Partitions, "partition")}, {Amounts.Bytes(report.Bytes)} read";
    }
}
