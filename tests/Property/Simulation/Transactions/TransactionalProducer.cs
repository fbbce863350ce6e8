using KRaftSharp.History;
using KRaftSharp.Tests.Property.Simulation.Clients;

namespace KRaftSharp.Tests.Property.Simulation.Transactions;

/// <summary>Writes transactions to random partitions. It commits most; others it aborts, abandons in a crash, or
/// lets time out. It often starts the next one immediately, and aborts some before sending a record.</summary>
internal sealed class TransactionalProducer(
    SimClient client, TransactionSession session, IReadOnlyList<PartitionId> partitions)
{
    private int _next;

    /// <summary>The most records in one batch.</summary>
    public int MaxRecords { get; init; } = 3;

    public bool IsDraining { get; set; }

    public bool IsDone { get; private set; }

    public string State => session.State;

    public async Task RunAsync()
    {
        bool isCommitted = false;
        while (!IsDraining || !isCommitted)
        {
            await session.InitializeAsync();
            session.Begin();
            StepResult result = await WriteAsync();
            if (!IsDraining && client.Rng.Below(15) == 0)
            {
                session.Crash();
                await client.WaitAsync(100, 3000);
                continue;
            }

            if (result == StepResult.Fenced)
            {
                session.Forget();
                await client.WaitAsync(300, 4000);
                continue;
            }

            bool isCommit = result == StepResult.Done && (IsDraining || client.Rng.Below(5) > 0);
            bool isEnded = await session.EndAsync(isCommit);
            isCommitted = isEnded && isCommit && IsDraining;
            if (!isEnded || client.Rng.Below(2) == 0)
            {
                await client.WaitAsync(isEnded ? 0 : 300, client.Rng.Below(6) == 0 ? 2000 : 400);
            }
        }

        IsDone = true;
    }

    private async Task<StepResult> WriteAsync()
    {
        if (!IsDraining && client.Rng.Below(6) == 0)
        {
            return StepResult.MustAbort;
        }

        StepResult result = StepResult.Done;
        for (int count = client.Rng.Between(1, 4); count > 0 && result == StepResult.Done; count--)
        {
            PartitionId partition = partitions[client.Rng.Below(partitions.Count)];
            int records = client.Rng.Between(1, MaxRecords);
            result = await session.SendAsync(
                partition, [.. Enumerable.Range(0, records).Select(_ => $"t{client.Id}-{_next++}")]);
            bool sleeps = !IsDraining && client.Rng.Below(25) == 0;
            await client.WaitAsync(sleeps ? TransactionSession.TimeoutMs : 0, sleeps ? 5000 : 60);
        }

        return result;
    }
}
