using System.Diagnostics;
using System.Globalization;
using System.Text.Json.Nodes;

namespace KRaftSharp.Benchmarks.Report;

/// <summary>Runs one measurement on all sides by turns, so that a slow minute of the machine hits them alike.</summary>
internal sealed class Turns(int rounds, bool isQuick)
{
    /// <summary>The rounds of a measurement whose runs are long.</summary>
    public const int FewRounds = 3;

    private const int WindowRuns = 3;
    private const double StillFalling = 0.97;
    private const double BusyCompiler = 0.1;
    private const int LevelWindows = 2;

    private readonly Stopwatch _time = Stopwatch.StartNew();

    /// <summary>The loads whose cost was still falling when the time for their warm-up had passed. A load has the name
    /// of its row in a table.</summary>
    public List<(string Side, string Load)> NotWarm { get; } = [];

    public int Rounds => rounds;

    /// <summary>The length of one run.</summary>
    public int Seconds => isQuick ? 1 : 2;

    public TimeSpan Elapsed => _time.Elapsed;

    public static Figure FigureOf(IEnumerable<JsonObject> runs, string figure) =>
        Figure.Of(runs.Select(run => Number(run, figure)));

    /// <summary>Returns one figure for each side.</summary>
    public static IEnumerable<Figure> FiguresOf(List<JsonObject>[] runs, string figure) =>
        runs.Select(own => FigureOf(own, figure));

    /// <summary>Returns the ratios of the runs of one turn.</summary>
    public static Figure RatioOf(List<JsonObject> runs, List<JsonObject> reference, string figure) =>
        Figure.Of(runs.Zip(reference, (run, other) => Number(run, figure) / Number(other, figure)));

    // GetValue<double> throws for a figure that was stored as an integer.
    public static double Number(JsonObject run, string figure) =>
        double.Parse(run[figure]!.ToJsonString(), CultureInfo.InvariantCulture);

    public void Say(string progress) => Console.Error.WriteLine($"{Elapsed:h\\:mm\\:ss}  {progress}");

    /// <summary>Returns the runs of each side, in the order of the sides.</summary>
    public async Task<List<TRun>[]> MeasureAsync<TSide, TRun>(
        string load, TSide[] sides, Func<TSide, Task<TRun>> run, int maxRounds = int.MaxValue)
    {
        List<TRun>[] runs = [.. sides.Select(_ => new List<TRun>())];
        for (int round = 1; round <= Math.Min(rounds, maxRounds); round++)
        {
            Say($"{load}: round {round}");
            foreach ((int index, TSide side) in sides.Index())
            {
                runs[index].Add(await run(side));
            }
        }

        return runs;
    }

    /// <summary>Repeats a run on each side until its CPU time for each GB has stopped falling.</summary>
    /// <remarks>While a JIT compiler fills a core, the cost is high but level. So the compiler must rest too.</remarks>
    public async Task WarmAsync(string load, Side[] sides, Func<Side, Task<JsonObject>> run, TimeSpan limit)
    {
        foreach (Side side in sides)
        {
            TimeSpan begun = Elapsed;
            (double lowest, int level) = (double.MaxValue, 0);
            while (!isQuick)
            {
                CompilerTime compiler = new(side.Pids);
                List<JsonObject> window = [];
                while (window.Count < WindowRuns)
                {
                    window.Add(await run(side));
                }

                (double cost, double share) = (FigureOf(window, "cpu_s_per_gb").Median, compiler.Share());
                Say($"{load}: {side.Name} warms up, {cost:F2} CPU-seconds for each GB, {share:P0} in its compiler");
                level = cost >= lowest * StillFalling && share < BusyCompiler ? level + 1 : 0;
                if (level == LevelWindows)
                {
                    break;
                }

                if (Elapsed - begun >= limit)
                {
                    NotWarm.Add((side.Name, load));
                    break;
                }

                lowest = Math.Min(lowest, cost);
            }
        }
    }
}
