using System.Diagnostics;
using Confluent.Kafka;

namespace KRaftSharp.Benchmarks.Mirror;

/// <summary>Brings one topic into our cluster in several ways, by turns.</summary>
internal sealed class FirstCopy(MirrorPair pair, int mb, int rounds)
{
    private const string Topic = "big";
    private const int Partitions = 6;

    private int Count => mb * (1_000_000 / Filler.RecordBytes);

    private IEnumerable<TopicPartition> Records =>
        Enumerable.Range(0, Count).Select(i => new TopicPartition(Topic, i % Partitions));

    /// <summary>Returns the medians of the mirror, of kcat and, on request, of a producer.</summary>
    public async Task<Result[]> CompareAsync(bool withProducer)
    {
        await MirrorPair.CreateAsync(pair.Source, [Topic], Partitions);
        Filler.Send(pair.Source, Records);
        List<Result> runs = [];

        // Round 0 warms the nodes up.
        for (int round = 0; round <= rounds; round++)
        {
            List<Result> results = [await MirrorAsync(), await WriteAsync("`kcat -C \\| kcat -P`", PipeAsync)];
            if (withProducer)
            {
                results.Add(await WriteAsync("A producer", () => Task.Run(() => Filler.Send(pair.Ours, Records))));
            }

            runs.AddRange(round > 0 ? results : []);
        }

        return
        [
            .. runs.GroupBy(run => run.Name).Select(way => new Result(
                way.Key, Figure.Of(way.Select(run => run.MbPerSecond.Median)),
                way.Select(run => run.CpuSecondsPerGb).Median())),
        ];
    }

    private async Task<Result> MirrorAsync()
    {
        Result result = await MeasureAsync("The mirror", () => pair.MirrorAsync(Topic));
        await pair.EndMirrorAsync();
        await pair.Ours.DeleteTopicAsync(Topic);
        return result;
    }

    private async Task<Result> WriteAsync(string name, Func<Task> write)
    {
        await MirrorPair.CreateAsync(pair.Ours, [Topic], Partitions);
        Result result = await MeasureAsync(name, write);
        await pair.Ours.DeleteTopicAsync(Topic);
        return result;
    }

    private async Task<Result> MeasureAsync(string name, Func<Task> copy)
    {
        (double seconds, double cpuSeconds) = await pair.MeasureAsync(copy, [Topic], Partitions, Count);
        return new Result(name, Figure.Of(mb / seconds), cpuSeconds * 1000 / mb);
    }

    // With its default queue, kcat would pause for a second whenever that is full.
    private async Task PipeAsync()
    {
        using Process pipe = Process.Start("bash", ["-o", "pipefail", "-c",
            $"kcat -C -b {pair.Source.Servers} -t {Topic} -e -q -X fetch.wait.max.ms=10 "
            + "-X queued.min.messages=10000000 -X queued.max.messages.kbytes=2000000 "
            + $"| kcat -P -b {pair.Ours.Servers} -t {Topic}"]);
        await pipe.WaitForExitAsync();
        if (pipe.ExitCode != 0)
        {
            throw new IOException($"kcat exited with {pipe.ExitCode}");
        }
    }

    internal sealed record Result(string Name, Figure MbPerSecond, double CpuSecondsPerGb);
}
