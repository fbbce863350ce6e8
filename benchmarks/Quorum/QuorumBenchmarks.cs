using BenchmarkDotNet.Attributes;

namespace KRaftSharp.Benchmarks.Quorum;

/// <summary>Commit time of 200-byte records, serial and pipelined, compared with DotNext.Net.Cluster. The three
/// voters share this process; <see cref="EngineTrial"/> gives each its own.</summary>
/// <remarks>KRaftSharp acknowledges after a majority has flushed. DotNext acknowledges before it flushes, which is a
/// weaker guarantee.</remarks>
public class QuorumBenchmarks
{
    private const int InFlight = 64;

    private string _directory = "";
    private IVoter[] _voters = [];
    private IVoter _leader = null!;

    [Params(IVoter.Own, IVoter.DotNext)]
    public string Engine { get; set; } = "";

    [GlobalSetup]
    public async Task StartAsync()
    {
        _directory = Directory.CreateTempSubdirectory("kraftsharp-quorum-").FullName;
        int[] ports = FreePorts.Take(3);
        _voters = [.. ports.Select((_, id) => IVoter.Create(Engine, id, ports, Path.Combine(_directory, $"{id}")))];
        await Task.WhenAll(_voters.Select(voter => voter.StartAsync()));
        while (!_voters.Any(voter => voter.IsLeader))
        {
            await Task.Delay(20);
        }

        _leader = _voters.First(voter => voter.IsLeader);
    }

    [GlobalCleanup]
    public async Task StopAsync()
    {
        await Task.WhenAll(_voters.Select(voter => voter.DisposeAsync().AsTask()));
        Directory.Delete(_directory, recursive: true);
    }

    [Benchmark]
    public Task CommitOne() => _leader.CommitAsync("load");

    [Benchmark(OperationsPerInvoke = InFlight)]
    public Task CommitManyInFlight() =>
        Task.WhenAll(Enumerable.Range(0, InFlight).Select(_ => _leader.CommitAsync("load")));
}
