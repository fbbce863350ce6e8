using System.Diagnostics;
using KRaftSharp.Client.Admin;
using KRaftSharp.Server.Faults;
using KRaftSharp.Testing.Faults;
using KRaftSharp.Testing.Groups;

namespace KRaftSharp.Testing.Sweeps;

/// <summary>Rebalances all groups while a step of a <c>FaultSweep</c>, such as a write, is held back.</summary>
/// <remarks>A member learns of a rebalance from a heartbeat, and a scenario can be over before the next heartbeat. So
/// the step is held until the members have sent their heartbeats. It cannot be held until the rebalance ends, because a
/// member must poll to give up its partitions.</remarks>
internal sealed class SweepRebalance(KafkaTestCluster cluster, StepKind kind)
{
    // A classic member's default interval is 3 s.
    private static readonly TimeSpan MaxHeartbeatWait = TimeSpan.FromSeconds(4);

    private readonly TaskCompletionSource<bool> _released = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Completes with true when the step may go on.</summary>
    public Task<bool> Released => _released.Task;

    /// <param name="begun">Called if there is a group to rebalance.</param>
    /// <param name="reaction">The time in which a client acts on a response.</param>
    public async Task RunAsync(Action begun, TimeSpan reaction)
    {
        try
        {
            GroupDescription[] groups = await cluster.Deadline.RepeatAsync(static () => "the groups", GroupsAsync);
            if (groups.Length > 0)
            {
                begun();
                await cluster.Deadline.RunAsync(
                    static () => "the rebalance of the sweep", limit => RebalanceAsync(groups, reaction, limit));
            }
        }
        finally
        {
            _released.TrySetResult(true);
        }
    }

    private async Task<GroupDescription[]> GroupsAsync(CancellationToken limit)
    {
        IReadOnlyList<GroupListing> listed = await cluster.Own.Admin.Groups.ListAsync(cancellation: limit);
        GroupDescription?[] groups =
            await Task.WhenAll(listed.Select(one => cluster.Own.NewGroupSource().DescribeAsync(one.Id, limit)));
        return
        [
            .. groups.OfType<GroupDescription>()
                .Where(static one => one is { Type: GroupType.Classic or GroupType.Consumer, Members.Count: > 0 }),
        ];
    }

    private async Task RebalanceAsync(GroupDescription[] groups, TimeSpan reaction, CancellationToken limit)
    {
        // Without this, a client could join again in the background before the step has ended.
        using IDisposable joins = cluster.Faults.Add(new(FaultEffect.Hold) { Traffic = Traffic.Joins });
        MemoryFault heartbeats = cluster.Faults.List.Add(new(FaultEffect.Hold) { Traffic = Traffic.Heartbeats });
        try
        {
            (long since, int members) = (Stopwatch.GetTimestamp(), groups.Sum(static one => one.Members.Count));
            await Wait.PollAsync(
                () => Task.FromResult(heartbeats.Hits >= members || Stopwatch.GetElapsedTime(since) > MaxHeartbeatWait),
                limit);
            await Task.WhenAll(groups.Select(one => ForcedRebalance.KeepsPartitions(one)
                ? cluster.Group(one.Id).ExpireAsync(clientId: null, limit)
                : cluster.Group(one.Id).AtCoordinatorAsync(ForcedRebalance.RevokeAsync, limit)));

            // Release a held fetch response before the heartbeat responses. A client that already knows of the
            // rebalance would drop the records.
            await (kind == StepKind.Read ? ReleaseAsync() : Task.CompletedTask);
        }
        finally
        {
            cluster.Faults.List.Heal(heartbeats);
        }

        await Task.Delay(reaction, limit);
        await ReleaseAsync();
        await Task.WhenAll(
            groups.Select(one => cluster.Group(one.Id).AtCoordinatorAsync(ForcedRebalance.AssignAsync, limit)));

        Task ReleaseAsync() => _released.TrySetResult(true) ? Task.Delay(reaction, limit) : Task.CompletedTask;
    }
}
