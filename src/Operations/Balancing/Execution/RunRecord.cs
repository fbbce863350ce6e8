using System.Globalization;
using KRaftSharp.Operations.Balancing.Planning;
using KRaftSharp.Protocol.Topics;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Placement;

namespace KRaftSharp.Operations.Balancing.Execution;

/// <summary>The work in progress of a <see cref="BalanceRun"/>, which another process needs to finish it. It is stored
/// as configs of all brokers.</summary>
/// <remarks>Each fact is one key with an empty value, such as <c>kraftsharp.balance.run|cordon|4</c> for "broker 4 must
/// still be cordoned". The data is in the name, because Apache Kafka hides the value of a key that it does not know.
/// And with a key for each fact, two writers never overwrite each other. See docs/internals/balancing.md.</remarks>
internal sealed class RunRecord
{
    private const char Separator = '|';
    private const string Stalled = "stalled";

    public RunHead? Head { get; set; }

    /// <summary>The moves that are running or about to start. One that copies nothing is not stored.</summary>
    public Dictionary<TopicPartition, PlannedMove> Moves { get; } = [];

    /// <summary>The moves whose lag does not fall.</summary>
    public HashSet<TopicPartition> StalledMoves { get; } = [];

    /// <summary>The throttle configs that must be restored.</summary>
    public Dictionary<ConfigSlot, ConfigOverride> Overrides { get; } = [];

    /// <summary>The brokers that must still be cordoned.</summary>
    public HashSet<int> Cordons { get; } = [];

    /// <summary>The highest term that an operator has stopped.</summary>
    public long StoppedTerm { get; set; }

    public bool HasWork => Moves.Count > 0 || Overrides.Count > 0 || Cordons.Count > 0;

    /// <summary>Reads the record from the cluster-wide broker configs.</summary>
    public static RunRecord Of(IEnumerable<string> keys)
    {
        RunRecord record = new();
        record.Merge(keys);
        return record;
    }

    /// <summary>Adds the facts of further keys. Other keys and damaged ones are left out.</summary>
    public void Merge(IEnumerable<string> keys)
    {
        foreach (string key in keys.Where(BalanceConfigs.IsRunKey))
        {
            try
            {
                Merge(key[BalanceConfigs.RunPrefix.Length..].Split(Separator));
            }
            catch (Exception error) when (error is FormatException or OverflowException)
            {
                // A malformed key is ignored here. The run's owner deletes it with its next save.
            }
        }
    }

    public IEnumerable<string> Keys()
    {
        if (Head is { } head)
        {
            RunPlan plan = head.Plan;
            yield return Key(
                "head", head.Term, head.Owner, head.Rate, head.MovesLeft, head.BytesLeft, plan.Number, plan.TimeMs,
                plan.Moves, plan.Bytes, (int)plan.Cause, plan.Summary);
        }

        foreach (PlannedMove move in Moves.Values.Where(move => move.Adding.Count > 0))
        {
            yield return Key(
                "move", move.Partition.Topic, move.Partition.Partition, string.Join(',', move.Current),
                string.Join(',', move.Replicas), move.SizeBytes, StalledMoves.Contains(move.Partition) ? Stalled : "");
        }

        foreach (((ConfigResource resource, string name), ConfigOverride one) in Overrides)
        {
            int type = (int)resource.Type;
            foreach (string key in one.Values.Select(value => BalanceConfigs.Override(type, resource.Name, name, value))
                .Concat(one.Earlier is null ? [] : [Key("was", type, resource.Name, name, one.Earlier)]))
            {
                yield return key;
            }
        }

        foreach (string key in Cordons.Select(BalanceConfigs.PendingCordon)
            .Concat(StoppedTerm == 0 ? [] : [Key("stop", StoppedTerm)]))
        {
            yield return key;
        }
    }

    /// <summary>True if the balancer has started the reassignment of a partition, and no other client has replaced it.
    /// </summary>
    /// <remarks>The reassignment can also still have the move's old replicas as its target. That happens when the
    /// balancer gives one of its running moves a new target, because it stores the new move before it sends it.
    /// </remarks>
    public bool Owns(TopicPartition partition, ClusterState state) =>
        Moves.TryGetValue(partition, out PlannedMove? move)
        && state.Reassignments.TryGetValue(partition, out MoveState? now)
        && (now.Target.SequenceEqual(move.Replicas) || now.Target.SequenceEqual(move.Current));

    private static string Key(params object[] fields) => BalanceConfigs.RunPrefix + string.Join(Separator, fields);

    private static long Number(string text) => long.Parse(text, NumberStyles.None, CultureInfo.InvariantCulture);

    private static int Id(string text) => int.Parse(text, NumberStyles.None, CultureInfo.InvariantCulture);

    private static int[] Ids(string text) => Array.ConvertAll(text.Split(','), Id);

    // Only throttle configs are accepted from the stored keys. The controller restores them with its own permissions,
    // so a forged key could otherwise make it change any config.
    private static bool IsThrottle(ConfigResourceType type, string key) => (type, key)
        is (ConfigResourceType.Broker, ReassignmentThrottle.LeaderRate or ReassignmentThrottle.FollowerRate)
        or (ConfigResourceType.Topic, ReassignmentThrottle.LeaderReplicas or ReassignmentThrottle.FollowerReplicas);

    private void Merge(string[] fields)
    {
        switch (fields)
        {
            case ["head", var term, var owner, var rate, var movesLeft, var bytesLeft, .. { Length: 6 } plan]:
                RunHead head = new(Number(term), owner, Number(rate))
                {
                    MovesLeft = Number(movesLeft),
                    BytesLeft = Number(bytesLeft),
                    Plan = new(
                        Number(plan[0]), Number(plan[1]), Number(plan[2]), Number(plan[3]), (BalanceCause)Id(plan[4]),
                        plan[5]),
                };
                Head = head.Replaces(Head) ? head : Head;
                break;
            case ["move", var topic, var index, var current, var replicas, var size, var state]:
                PlannedMove move = new(new(topic, Id(index)), Ids(current), Ids(replicas), Number(size));
                Moves[move.Partition] = move;
                StalledMoves.UnionWith(state == Stalled ? [move.Partition] : []);
                break;
            case [("was" or "set") and var kind, var type, var name, var key, var value]
                when IsThrottle((ConfigResourceType)Id(type), key):
                ConfigSlot slot = new(new((ConfigResourceType)Id(type), name), key);
                ConfigOverride known = Overrides.GetValueOrDefault(slot) ?? new(null, []);
                Overrides[slot] = kind == "was"
                    ? known with { Earlier = known.Earlier ?? value }
                    : known with { Values = [.. known.Values, value] };
                break;
            case ["cordon", var id]:
                Cordons.Add(Id(id));
                break;
            case ["stop", var term]:
                StoppedTerm = Math.Max(StoppedTerm, Number(term));
                break;
            default:
                break;
        }
    }
}

/// <summary>One config of a broker or a topic.</summary>
internal sealed record ConfigSlot(ConfigResource Resource, string Key);

/// <summary>A throttle config that the balancer has changed.</summary>
/// <param name="Earlier">The value to restore; null if the key was not set.</param>
/// <param name="Values">The values that the balancer has written, and that the config can still have. Any other value
/// is an operator's.</param>
internal sealed record ConfigOverride(string? Earlier, IReadOnlyList<string> Values);
