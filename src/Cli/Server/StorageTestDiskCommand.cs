using System.CommandLine;
using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Cli.Output;
using KRaftSharp.Log.Storage;
using KRaftSharp.Server.Hosting;

namespace KRaftSharp.Cli.Server;

/// <summary><c>storage test-disk</c>: measures the flushes of a directory, and says what a write will cost.</summary>
internal static class StorageTestDiskCommand
{
    public static Command Create(ClusterOptions options)
    {
        Argument<string> directory = new("directory") { Description = "A log directory, or another one on its disk" };
        Option<int> duration = new("--duration-ms")
        {
            Description = "The longest time to measure, in milliseconds or with a unit such as 30s",
            CustomParser = UnitOption.Parse,
            DefaultValueFactory = static _ => 6000,
            HelpName = "ms",
        };
        Command command = new("test-disk", "Measure the flushes of a disk, and show what latency writes will have")
        {
            directory, duration,
        };
        return options.AddFormatTo(command).Run(options, async (context, cancellation) =>
        {
            Usage.RejectIf(context.Value(duration) <= 0, "--duration-ms must be 1 or more");
            string path = Path.GetFullPath(context.Required(directory));
            DiskTimes times = await new DiskTest(new DiskStorage(), path, TimeProvider.System)
                .RunAsync(TimeSpan.FromMilliseconds(context.Value(duration)), cancellation);
            return Show(context, path, times);
        });
    }

    private static int Show(ToolContext context, string path, DiskTimes times)
    {
        context.Screen.Show(new Page("directory", path).Add(
            "flushes",
            new Report("files at once", "flushes", "p50 ms", "p99 ms", "max ms")
                .AddRange([RowOf(1, times.One), RowOf(DiskTest.ManyFiles, times.Many)])));
        string verdict = $"With disks like this one, expect a write to take {RangeOf(times.One)}, or "
            + $"{RangeOf(times.Many)} while {DiskTest.ManyFiles} partitions are busy. Add the network's round trips.";
        context.Screen.Wrap(verdict).ToList().ForEach(context.Screen.PrintNote);
        MemoryVolumes.Warnings([path]).ToList().ForEach(warning => context.Warn($"warning: {warning}"));
        return times.IsSlow
            ? throw new ToolException(
                "this disk is too slow for a node", "check the disk, the limits of its volume, and its other users")
            : 0;
    }

    private static Cell[] RowOf(int files, LatencyHistogram times) =>
    [
        files, times.Count, Rounded(times.QuantileMs(0.5)), Rounded(times.QuantileMs(0.99)),
        Rounded(times.QuantileMs(1)),
    ];

    // A write that arrives during a flush waits for the end of that flush, and then for its own.
    private static string RangeOf(LatencyHistogram times) =>
        $"{Rounded(times.QuantileMs(0.5))} to {Rounded(2 * times.QuantileMs(0.5))} ms";

    private static double Rounded(double ms) => Math.Round(ms, ms < 10 ? 2 : 0);
}
