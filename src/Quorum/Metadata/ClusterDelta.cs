using System.Collections.Immutable;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Primitives;

namespace KRaftSharp.Quorum.Metadata;

/// <summary>Replays the records about brokers and controllers.</summary>
internal sealed class ClusterDelta
{
    private readonly ClusterImage _before;
    private readonly SortedSet<int> _changedBrokers = [];

    public ClusterDelta(ClusterImage before) => _before = After = before;

    public ClusterImage After { get; private set; }

    public IReadOnlySet<int> ChangedBrokers => _changedBrokers;

    public void SetToDifference(ClusterImage after)
    {
        ImageMaps.AddDifferentKeys(_changedBrokers, _before.Brokers, after.Brokers);
        After = after;
    }

    public bool TryReplay(IMetadataRecord record)
    {
        switch (record)
        {
            case RegisterBrokerRecord registration:
                Put(From(registration));
                return true;
            case UnregisterBrokerRecord removal:
                BrokerOf(removal.BrokerId, removal.BrokerEpoch);
                After = After with { Brokers = After.Brokers.Remove(removal.BrokerId) };
                _changedBrokers.Add(removal.BrokerId);
                return true;
            case FenceBrokerRecord fence:
                Put(BrokerOf(fence.Id, fence.Epoch) with { IsFenced = true });
                return true;
            case UnfenceBrokerRecord unfence:
                Put(BrokerOf(unfence.Id, unfence.Epoch) with { IsFenced = false });
                return true;
            case BrokerRegistrationChangeRecord change:
                Replay(change);
                return true;
            case RegisterControllerRecord controller:
                After = After with
                {
                    Controllers = After.Controllers.SetItem(controller.ControllerId, From(controller)),
                };
                return true;
            case UnregisterControllerRecord controller:
                After = After with { Controllers = After.Controllers.Remove(controller.ControllerId) };
                return true;
            default:
                return false;
        }
    }

    private static BrokerRegistration From(RegisterBrokerRecord record) => new()
    {
        Id = record.BrokerId,
        Epoch = record.BrokerEpoch,
        IncarnationId = record.IncarnationId,
        Listeners = ByName(record.EndPoints, end => end.Name,
            end => new ListenerEndpoint(end.Name, end.Host, end.Port, end.SecurityProtocol)),
        Features = ByName(record.Features, feature => feature.Name,
            feature => new VersionRange(feature.MinSupportedVersion, feature.MaxSupportedVersion)),
        Rack = record.Rack,
        IsFenced = record.Fenced,
        InControlledShutdown = record.InControlledShutdown,
        IsMigratingZkBroker = record.IsMigratingZkBroker,
        Directories = Sorted(record.LogDirs),
        CordonedDirectories = record.CordonedLogDirs is { } cordoned ? Sorted(cordoned) : null,
    };

    private static ControllerRegistration From(RegisterControllerRecord record) => new()
    {
        Id = record.ControllerId,
        IncarnationId = record.IncarnationId,
        ZkMigrationReady = record.ZkMigrationReady,
        Listeners = ByName(record.EndPoints, end => end.Name,
            end => new ListenerEndpoint(end.Name, end.Host, end.Port, end.SecurityProtocol)),
        Features = ByName(record.Features, feature => feature.Name,
            feature => new VersionRange(feature.MinSupportedVersion, feature.MaxSupportedVersion)),
    };

    private static ImmutableSortedDictionary<string, TValue> ByName<T, TValue>(
        IEnumerable<T> items, Func<T, string> name, Func<T, TValue> value) => items.Aggregate(
            ImmutableSortedDictionary.Create<string, TValue>(StringComparer.Ordinal),
            (all, item) => all.Add(name(item), value(item)));

    private static Uuid[] Sorted(List<Uuid> ids)
    {
        Uuid[] sorted = ids.ToArray();
        Array.Sort(sorted);
        return sorted;
    }

    private void Replay(BrokerRegistrationChangeRecord change)
    {
        BrokerRegistration broker = BrokerOf(change.BrokerId, change.BrokerEpoch);
        Put(broker with
        {
            IsFenced = change.Fenced switch { > 0 => true, < 0 => false, _ => broker.IsFenced },
            InControlledShutdown = change.InControlledShutdown > 0 || broker.InControlledShutdown,
            Directories = change.LogDirs.Count > 0 ? Sorted(change.LogDirs) : broker.Directories,
            CordonedDirectories = change.CordonedLogDirs is { } ids ? Sorted(ids) : broker.CordonedDirectories,
        });
    }

    private BrokerRegistration BrokerOf(int id, long epoch)
    {
        BrokerRegistration? broker = After.Broker(id);
        Invariant.Require(broker?.Epoch == epoch, "a changed broker is registered with that epoch", id, epoch);
        return broker!;
    }

    private void Put(BrokerRegistration broker)
    {
        After = After with { Brokers = After.Brokers.SetItem(broker.Id, broker) };
        _changedBrokers.Add(broker.Id);
    }
}
