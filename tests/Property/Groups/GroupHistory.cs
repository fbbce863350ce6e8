using System.Collections.Immutable;
using KRaftSharp.Broker.Groups.Classic;
using KRaftSharp.Broker.Groups.Consumer;
using KRaftSharp.Broker.Groups.Core;
using KRaftSharp.Broker.Topics;
using KRaftSharp.Protocol;

namespace KRaftSharp.Tests.Property.Groups;

/// <summary>A random history of one group: members of both protocols join, leave and hang, topics change, writes fail
/// and the coordinator moves. Checks the invariants after each step.</summary>
internal sealed class GroupHistory
{
    private const string GroupId = "g";
    private readonly GroupWorld _world;
    private readonly List<ModelMember> _members = [];
    private readonly bool _keepsRevoked;
    private readonly Dictionary<string, ImmutableSortedSet<TopicIdPartition>> _kept = new(StringComparer.Ordinal);
    private readonly bool _isDeployed;
    private int _names;
    private int _epoch;

    /// <param name="keepsRevoked">A planted fault: members keep reading partitions that they reported as
    /// revoked.</param>
    /// <param name="isDeployed">Adds static members that restart with other topics or the other protocol, lost
    /// responses, and compaction. No topic is deleted.</param>
    public GroupHistory(ulong seed, bool keepsRevoked = false, bool isDeployed = false)
    {
        _isDeployed = isDeployed;
        _world = new GroupWorld(seed);
        _keepsRevoked = keepsRevoked;
        _world.AddTopic("a", 4);
        _world.AddTopic("b", 2);
        for (int i = 0; i < 3; i++)
        {
            Add();
        }
    }

    /// <summary>The number of protocol changes.</summary>
    public int ChangeCount { get; private set; }

    public string? Broken { get; private set; }

    private Group? Found => _world.Shard.Find(GroupId);

    public void Step()
    {
        string? before = Found is { IsEmpty: false } ? Found.Type : null;
        Act();
        if (before is not null && Found is { IsEmpty: false } now && now.Type != before)
        {
            ChangeCount++;
        }

        Broken ??= Check();
    }

    /// <summary>Ends all faults. The group must become stable with all partitions assigned.</summary>
    public void Settle(int stepMs = 500)
    {
        _world.CannotWrite = false;
        foreach (ModelMember member in _members)
        {
            member.IsAway = false;
        }

        for (int round = 0; round < 100_000 / stepMs; round++)
        {
            _members.ForEach(member => member.Step());
            _world.Time.Advance(stepMs);
            Broken ??= Check();
        }

        TopicIdPartition[] owned = [.. _members.SelectMany(member => member.Owned).Order()];
        TopicIdPartition[] all = [.. _members.SelectMany(member => member.Topics).Distinct()
            .Where(topic => _world.Image.Topics.TryGet(topic, out _))
            .SelectMany(topic => _world.Image.Topics.TryGet(topic, out var known)
                ? known.Partitions.Keys.Select(index => new TopicIdPartition(known.Id, index))
                : []).Order()];
        if (!owned.SequenceEqual(all))
        {
            Broken ??= $"{owned.Length} partitions are owned of {all.Length}, group {Found?.Type} {Found?.StateName}: "
                + string.Join("; ", _members.Select(Describe));
        }
    }

    private string Describe(ModelMember member) =>
        $"{(member.IsClassic ? "classic" : "consumer")} {member.Name} {member.Id} of {string.Join('+', member.Topics)} "
        + $"at {member.Epoch} owns {member.Owned.Count}"
        + (Found is ConsumerGroup group && group.Members.TryGetValue(member.Id, out ConsumerMember? live)
            ? $", known at {live.Epoch} {live.State} with {live.Assigned.Count} of {group.TargetOf(member.Id).Count}, "
                + $"subscribed to {string.Join('+', live.Topics)}"
            : "");

    private void Act()
    {
        int what = _world.Rng.Below(100);
        ModelMember? member = _members.Count == 0 ? null : _members[_world.Rng.Below(_members.Count)];
        if (_isDeployed && member is not null && _world.Rng.Below(3) == 0)
        {
            Deploy(member);
            return;
        }

        switch (what)
        {
            case < 60 when member is { IsAway: false }:
                Keep(member, member.Step);
                break;
            case < 78:
                _world.Time.Advance(_world.Rng.Below(1_500));
                break;
            case < 82 when member is not null:
                member.IsAway = !member.IsAway;
                break;
            case < 84:
                _world.Time.Advance(20_000);
                break;
            case < 87 when _members.Count < 6:
                Add();
                break;
            case < 90 when member is not null:
                member.Leave();
                _members.Remove(member);
                break;
            case < 92 when member is ModelConsumer consumer:
                consumer.Subscribe(_world.Rng.Below(2) == 0 ? ["a", "b"] : ["b"]);
                break;
            case < 94:
                Topics();
                break;
            case < 96:
                _world.CannotWrite = !_world.CannotWrite;
                break;
            case < 98:
                _world.FailOver();
                _members.ForEach(other => other.Disconnected());
                break;
        }
    }

    private void Deploy(ModelMember member)
    {
        switch (_world.Rng.Below(8))
        {
            case < 4 when member.InstanceId is not null:
                // A static member of the classic protocol stops without a request.
                (member as ModelConsumer)?.Leave();
                _members.Remove(member);
                ModelMember next = Add(_world.Rng.Below(4) == 0 ? !member.IsClassic : member.IsClassic, member);
                next.Topics = _world.Rng.Below(2) == 0 ? member.Topics : next.Topics;
                break;
            case 4 when member is ModelConsumer consumer:
                consumer.LosesResponse = true;
                break;
            case 5 when member is ModelConsumer consumer:
                consumer.Host += "'";
                break;
            default:
                _world.Compact();
                _world.FailOver();
                _members.ForEach(other => other.Disconnected());
                break;
        }
    }

    private void Keep(ModelMember member, Action step)
    {
        ImmutableSortedSet<TopicIdPartition> before = member.Owned;
        step();
        if (_keepsRevoked && !before.IsSubsetOf(member.Owned))
        {
            _kept[member.Name] = before;
        }
    }

    private void Topics()
    {
        switch (_world.Rng.Below(3))
        {
            case 0:
                _world.AddTopic("a", 4 + _world.Rng.Below(3));
                break;
            case 1 when _isDeployed:
                _world.AddTopic("c", 1 + _world.Rng.Below(4));
                break;
            case 1:
                _world.DeleteTopic("b");
                break;
            default:
                _world.AddTopic("b", 2);
                break;
        }
    }

    private void Add() => Add(isClassic: _world.Rng.Below(2) == 0, replaced: null);

    private ModelMember Add(bool isClassic, ModelMember? replaced)
    {
        string name = $"m{_names++}";
        string? instance = replaced?.InstanceId ?? (_isDeployed && _world.Rng.Below(4) > 0 ? $"of-{name}" : null);
        ModelMember member = isClassic
            ? new ModelClassic(_world, GroupId, name) { InstanceId = instance }
            : new ModelConsumer(_world, GroupId, name) { InstanceId = instance };
        if (_isDeployed)
        {
            member.Topics = member.Topics.Clear().Add($"{"abc"[_world.Rng.Below(3)]}");
        }

        _members.Add(member);
        return member;
    }

    private string? Check()
    {
        List<ModelMember> known = [.. _members.Where(member => Found switch
        {
            ConsumerGroup group => group.Members.ContainsKey(member.Id),
            ClassicGroup group => group.Member(member.Id) is not null && member.Epoch == group.Generation,
            _ => false,
        })];
        TopicIdPartition[] owned = [.. known.SelectMany(member =>
            member.Owned.Union(_kept.GetValueOrDefault(member.Name) ?? []))];
        if (owned.Distinct().Count() != owned.Length)
        {
            return $"two of {string.Join(", ", known.Select(member => member.Name))} own a partition";
        }

        return (Found as ConsumerGroup is { } consumers ? CheckGroup(consumers) : null) ?? CheckEpoch()
            ?? CheckCommits(known);
    }

    private string? CheckGroup(ConsumerGroup group)
    {
        TopicIdPartition[] held = [.. group.Members.Values.SelectMany(
            member => member.Assigned.Concat(member.PendingRevocation))];
        if (held.Distinct().Count() != held.Length)
        {
            return "two members hold a partition";
        }

        if (group.Members.Values.FirstOrDefault(member => group.TargetEpoch == group.Epoch && group.TargetOf(member.Id)
            .Any(partition => !TopicSubscriptions.Of(member, group, _world.Image.Topics).Contains(partition.TopicId)
                && _world.Image.Topics.ById.ContainsKey(partition.TopicId))) is { } wrong)
        {
            return $"{wrong.Id} is to have a partition of a topic that it does not subscribe to";
        }

        if (_world.Rng.Below(20) != 0)
        {
            return null;
        }

        ConsumerGroup? read = _world.Recorded(GroupId);
        return read is not null && read.Epoch == group.Epoch && read.TargetEpoch == group.TargetEpoch
            && read.Members.Count == group.Members.Count
            && read.Members.Values.All(member => group.Members.TryGetValue(member.Id, out ConsumerMember? live)
                && live.HasSameAssignment(member) && live.HasSameMetadata(member)
                && group.TargetOf(member.Id).SetEquals(read.TargetOf(member.Id)))
            ? null
            : "the log says something else of the group";
    }

    private string? CheckEpoch()
    {
        int before = _epoch;
        _epoch = Found switch
        {
            { IsEmpty: true } or null => 0,
            ConsumerGroup group => group.Epoch,
            ClassicGroup group => group.Generation,
            _ => 0,
        };

        // A classic group persists its generation only with the next assignment.
        return _epoch > 0 && _epoch < before && Found is ConsumerGroup ? $"epoch {before} became {_epoch}" : null;
    }

    private string? CheckCommits(List<ModelMember> known)
    {
        if (_world.Rng.Below(8) != 0 || Found is null or { IsEmpty: true })
        {
            return null;
        }

        foreach (ModelMember member in _members)
        {
            if (member.Owned.IsEmpty || !_world.Image.Topics.TryGet(member.Owned[0].TopicId, out var topic))
            {
                continue;
            }

            bool isKnown = known.Contains(member);
            if (member.Commit(member.Owned[0], topic.Name, Newest(member) + 1) == ErrorCode.None)
            {
                return $"{member.Name} commits with an epoch that has not been";
            }

            bool isIn = Found is ConsumerGroup consumers
                ? consumers.Members.ContainsKey(member.Id)
                : ((ClassicGroup)Found).Member(member.Id) is not null;
            ErrorCode error = member.Commit(member.Owned[0], topic.Name, member.Epoch);
            if (error == ErrorCode.None && (!isIn || !isKnown))
            {
                return $"{member.Name} commits though it is fenced";
            }

            if (Found is ConsumerGroup group && group.Members.TryGetValue(member.Id, out ConsumerMember? live)
                && live.AssignmentEpochOf(member.Owned[0]) is { } since && since > 0
                && member.Commit(member.Owned[0], topic.Name, since - 1) == ErrorCode.None)
            {
                return $"{member.Name} commits what it was given only later";
            }
        }

        return null;
    }

    /// <summary>Returns the coordinator's latest epoch for the member, which the member may not know yet.</summary>
    private int Newest(ModelMember member) => Found switch
    {
        ConsumerGroup group when group.Members.TryGetValue(member.Id, out ConsumerMember? live) => live.Epoch,
        ClassicGroup group => group.Generation,
        _ => member.Epoch,
    };
}
