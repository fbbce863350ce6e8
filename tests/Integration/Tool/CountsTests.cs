using KRaftSharp.Benchmarks.Counts;

namespace KRaftSharp.Tests.Integration.Tool;

/// <summary>The parsers and the nightly check of scripts/bench.sh cost counts.</summary>
public sealed class CountsTests
{
    [Fact]
    public void Profile_WithCallsAndRecursion_CountsEachInstructionOnce()
    {
        const string Profile = """
            events: Ir
            summary: 1047

            ob=/usr/bin/kraftsharp
            fn=Append
            0 30
            cfn=memcpy@GLIBC_2.14
            calls=2 0
            0 1000
            +3 4
            fn=Append'2
            * 5
            -1 8

            fn=memcpy@GLIBC_2.14
            12 1000

            totals: 1047
            """;

        Assert.Equal(
            [new(Count.Instructions, "Append", 47), new(Count.Instructions, "memcpy", 1000)],
            Callgrind.Parse(Profile.Split('\n')));
    }

    [Fact]
    public void Trace_WithInterruptedCallsAndSignals_CountsEachCallOnce()
    {
        const string Trace = """
            812   futex(0x55d0, 0x80, 0, 0 <unfinished ...>
            9     recvmsg(0x21, 0x7f10, 0) = -1 EAGAIN (Resource temporarily unavailable)
            812   <... futex resumed>) = -1 ETIMEDOUT (Connection timed out)
            9     --- SIGRT_2 {si_signo=SIGRT_2, si_code=SI_TKILL, si_pid=7, si_uid=0} ---
            10345 futex(0x55d0, 0x81, 0x1) = 0x1
            812   +++ exited with 0 +++
            """;

        Assert.Equal(["futex", "recvmsg", "futex"], Strace.Parse(Trace.Split('\n')).Select(count => count.Part));
    }

    [Theory]
    [InlineData(new[] { 990, 1000, 1020 }, new[] { 1060, 1060, 1060 }, false)]
    [InlineData(new[] { 990, 1000, 1020 }, new[] { 1061, 1061, 1061 }, true)]
    [InlineData(new[] { 990, 1000, 1020 }, new[] { 500, 500, 500 }, false)]
    [InlineData(new[] { 990, 1000, 1020 }, new[] { 1000, 1000, 9000 }, false)] // one disturbed round
    [InlineData(new[] { 990, 1000, 1020 }, new[] { 100, 1100, 9000 }, true)] // new noise excuses no rise
    [InlineData(new[] { 1000, 1000, 1000 }, new[] { 1020, 1020, 1020 }, false)] // rounds that agree by chance
    [InlineData(new[] { 1000, 1000, 1000 }, new[] { 1021, 1021, 1021 }, true)]
    public void Count_AboveTwiceTheEarlierSpread_HasRisen(int[] before, int[] now, bool hasRisen) => Assert.All(
        Count.Measures,
        measure => Assert.Equal(hasRisen ? 1 : 0, Rounds(measure, now).RisesOver(Rounds(measure, before)).Count()));

    [Fact]
    public void Rise_OfOnePart_NamesOnlyThatPart() => Assert.Equal(
        "RISEN: A write: 9.00 system calls, after 7.00. At most 7.14 would pass. The largest rises:\n"
        + "      2.00  varying",
        Assert.Single(Rounds(Count.SystemCalls, 9).RisesOver(Rounds(Count.SystemCalls, 7))));

    [Fact]
    public void Measure_ThatNoParserFound_FailsTheCheck()
    {
        BinaryCounts counts = new("kraftsharp");
        counts.Add(1, [("A write", new Count(Count.WakeUps, "pool", 1))]);

        Assert.Throws<InvalidDataException>(() => counts.RisesOver(Rounds(Count.WakeUps, 1)).Count());
    }

    /// <summary>Returns a round for each sum of one measure. The other measures are 5 in all rounds.</summary>
    private static BinaryCounts Rounds(string measure, params int[] sums)
    {
        BinaryCounts counts = new("kraftsharp");
        foreach ((int round, int sum) in sums.Index())
        {
            counts.Add(round, Count.Measures.Select(one => ("A write", new Count(one, "steady", 5))));
            counts.Add(round, [("A write", new Count(measure, "varying", sum - 5))]);
        }

        return counts;
    }
}
