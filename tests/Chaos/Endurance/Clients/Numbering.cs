using KRaftSharp.Chaos.Endurance.Judging;
using KRaftSharp.Chaos.Load;

namespace KRaftSharp.Chaos.Endurance.Clients;

/// <summary>Gives a writer its next records, at the rate of the ledger.</summary>
internal static class Numbering
{
    public static async IAsyncEnumerable<(int Partition, long Number)> PaceAsync(
        Ledger ledger, int[] partitions, Func<bool> isOver)
    {
        Pacer pacer = new(ledger.PerSecond);
        while (!isOver())
        {
            await pacer.NextAsync(CancellationToken.None);
            foreach (int partition in partitions)
            {
                if (ledger.TryNumber(partition) is { } number)
                {
                    yield return (partition, number);
                }
            }
        }
    }
}
