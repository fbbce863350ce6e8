using KRaftSharp.Operations.Balancing.Planning;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Placement;

namespace KRaftSharp.Operations.Balancing.Execution;

/// <summary>Throttles the running moves of the balancer, and restores the earlier configs afterwards.</summary>
/// <remarks>Say an operator has set a broker's rate to 50 MB/s, and the run sets 100. It first stores both values in
/// the <see cref="RunRecord"/>, so that a successor can restore the 50. If the config has a third value by the end, an
/// operator has set it during the run, and it stays.</remarks>
internal sealed class RunThrottles(IBalanceCluster cluster, RunStore store)
{
    private const int MaxHistory = 100;

    private readonly Dictionary<ConfigSlot, string> _written = [];

    /// <summary>The values that this run has written recently. A lagging broker can still show one of them, and it must
    /// not be taken for an operator's.</summary>
    private readonly Dictionary<ConfigSlot, ConfigOverride> _history = [];

    private Dictionary<ConfigSlot, ConfigOverride> Overrides => store.Record.Overrides;

    /// <summary>Throttles exactly the topics of the record's moves. The rates stay until the end of the run.</summary>
    /// <param name="maySet">False while an operator's reassignment may use the same configs.</param>
    public Task ApplyAsync(ClusterState state, long rate, bool maySet)
    {
        PlannedMove[] moves = [.. store.Record.Moves.Values.Where(move => move.Adding.Count > 0)];
        IEnumerable<int> brokers = moves.SelectMany(move => move.Current.Concat(move.Adding)).Where(state.IsLive)
            .Union(state.Brokers.Select(broker => broker.Id).Where(
                id => Overrides.ContainsKey(new(ConfigResource.Broker(id), ReassignmentThrottle.LeaderRate))));
        Dictionary<ConfigSlot, string?> wanted = [];
        foreach (int id in brokers)
        {
            Want(ConfigResource.Broker(id), ReassignmentThrottle.OfBroker(rate));
        }

        foreach (IGrouping<string, PlannedMove> topic in moves.GroupBy(move => move.Partition.Topic))
        {
            Want(ConfigResource.Topic(topic.Key), ReassignmentThrottle.OfTopic([.. topic.Select(
                move => new ThrottledMove(move.Partition.Partition, move.Current, [], move.Replicas))]));
        }

        return ChangeAsync(state, wanted, maySet);

        void Want(ConfigResource resource, (string Key, string? Value)[] configs) =>
            Array.ForEach(configs, config => wanted[new(resource, config.Key)] = config.Value);
    }

    /// <summary>Restores all configs. Those of a broker that cannot be asked stay in the record.</summary>
    public Task RestoreAsync(ClusterState state) => ChangeAsync(state, [], maySet: false);

    private async Task ChangeAsync(ClusterState state, Dictionary<ConfigSlot, string?> wanted, bool maySet)
    {
        List<Dictionary<ConfigSlot, string?>> writes = [];
        IEnumerable<ConfigSlot> outdated = wanted.Keys.Union(Overrides.Keys).Where(slot =>
            !wanted.TryGetValue(slot, out string? value) || (maySet && value != _written.GetValueOrDefault(slot)));
        foreach (List<ConfigSlot> slots in outdated.GroupBy(slot => slot with { Key = "" }, (_, same) => same.ToList()))
        {
            if (await cluster.DescribeConfigsAsync(slots[0].Resource) is { } configs)
            {
                writes.Add(slots
                    .Where(slot => Prepare(slot, configs.GetValueOrDefault(slot.Key), wanted.GetValueOrDefault(slot)))
                    .ToDictionary(slot => slot, slot => wanted.GetValueOrDefault(slot) ?? Overrides[slot].Earlier));
            }
            else if (!state.Brokers.Any(broker => ConfigResource.Broker(broker.Id) == slots[0].Resource))
            {
                slots.ForEach(Forget);
            }
        }

        await store.SaveAsync();
        foreach (Dictionary<ConfigSlot, string?> values in writes.Where(values => values.Count > 0))
        {
            await cluster.AlterAsync(
                values.Keys.First().Resource, values.Keys.Select(slot => (slot.Key, values[slot])));
            foreach (ConfigSlot slot in values.Keys)
            {
                if (wanted.GetValueOrDefault(slot) is { } value)
                {
                    _written[slot] = value;
                }
                else
                {
                    Forget(slot);
                }
            }
        }
    }

    /// <summary>Updates the record for one config. Returns false if the config needs no change.</summary>
    /// <param name="wanted">Null to restore the earlier value.</param>
    private bool Prepare(ConfigSlot slot, string? current, string? wanted)
    {
        ConfigOverride? stored = Overrides.GetValueOrDefault(slot), past = _history.GetValueOrDefault(slot);
        ConfigOverride? own = new[] { stored, past }.FirstOrDefault(one => one?.Values.Contains(current) == true);
        string? earlier = own is null ? current : own.Earlier;
        if (wanted is not null)
        {
            string?[] values = [_written.GetValueOrDefault(slot), own is null ? null : current, wanted];
            Overrides[slot] = new(earlier, [.. values.OfType<string>().Distinct()]);
            _history[slot] = new(earlier, [.. (past?.Values ?? []).TakeLast(MaxHistory), wanted]);
            return true;
        }

        // The config is restored unless an operator has changed it. If this run has written the config and the broker
        // shows the earlier value, that broker may only lag, so the earlier value is written anyway.
        if (earlier == stored!.Earlier && (own is not null || _written.ContainsKey(slot)))
        {
            return true;
        }

        Forget(slot);
        return false;
    }

    private void Forget(ConfigSlot slot)
    {
        Overrides.Remove(slot);
        _written.Remove(slot);
    }
}
