using System.Collections.Concurrent;
using KRaftSharp.Testing;

namespace Samples.Testing;

/// <summary>Stands for the database, which outlives a crash.</summary>
public sealed class TestLedger(KafkaTestCluster kafka) : ILedger
{
    private readonly ConcurrentDictionary<string, int> _charges = new();

    public int Total => _charges.Values.Sum();

    public async Task ChargeAsync(string order, int amount)
    {
        await kafka.StepAsync("charge"); // here a sweep crashes the service, rebalances, or throws
        _charges[order] = amount;
    }
}
