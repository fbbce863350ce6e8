using KRaftSharp.Client;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Cli;

/// <summary>
/// Records the addresses to which a command could and could not connect, and compares them with those that the brokers
/// advertise. With a wrong advertised.listeners, for example, the bootstrap address responds and later requests only
/// time out. This class names that cause. Thread-safe.
/// </summary>
internal sealed class AddressFindings(TimeProvider time)
{
    private const string Silence = "no response";
    private static readonly TimeSpan MinSilence = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private readonly Dictionary<BrokerAddress, Contact> _contacts = [];
    private volatile (int Id, BrokerAddress Address)[] _brokers = [];

    /// <summary>True if any node has responded to the command.</summary>
    public bool HasResponse => Read(() => _contacts.Values.Any(contact => contact.HasResponded));

    /// <summary>True if nothing listens at any address that the command has tried.</summary>
    public bool AreAllClosed => Read(() => _contacts.Count > 0
        && _contacts.Values.All(contact => contact is { HasResponded: false, Failure: "Connection refused" }));

    public void OnConnecting(BrokerAddress address) =>
        Change(address, contact => contact with { StartedAt = contact.StartedAt ?? time.GetTimestamp() });

    /// <param name="cluster">Null for the listener of a controller.</param>
    public void OnConnected(BrokerAddress address, MetadataResponse? cluster)
    {
        Change(address, _ => new Contact(HasResponded: true, IsController: cluster is null));
        if (cluster is not null)
        {
            OnBrokers(cluster);
        }
    }

    /// <param name="reason">Null if the attempt was abandoned.</param>
    public void OnConnectFailed(BrokerAddress address, string? reason) => Change(address, contact => contact with
    {
        Failure = reason?.Replace($"{address}: ", "", StringComparison.Ordinal) ?? FailureOf(contact),
        StartedAt = null,
    });

    public void OnBrokers(MetadataResponse cluster) => _brokers =
        [.. from one in cluster.Brokers orderby one.NodeId select (one.NodeId, new BrokerAddress(one.Host, one.Port))];

    /// <summary>True if the command has tried the address, and has never had a response from it.</summary>
    public bool IsUnreachable(BrokerAddress address) =>
        Read(() => _contacts.GetValueOrDefault(address) is { HasResponded: false } one && FailureOf(one) is not null);

    /// <summary>Returns the problem with an address that explains an error, or null if none is known.</summary>
    public Diagnosis? Explain(ErrorCode error) => Read(() => error switch
    {
        ErrorCode.NetworkException or ErrorCode.RequestTimedOut => FindUnreachable(onlyIfAll: false) ?? FindShared(),
        ErrorCode.NotLeaderOrFollower or ErrorCode.NotCoordinator => FindShared(),
        ErrorCode.UnsupportedVersion or ErrorCode.MismatchedEndpointType or ErrorCode.UnsupportedEndpointType =>
            FindController(),
        _ => null,
    });

    /// <summary>Returns a mistake in the advertised addresses that no stopped broker can explain, or null.</summary>
    public Diagnosis? FindMistake() => Read(() => FindUnreachable(onlyIfAll: true) ?? FindShared());

    private Diagnosis? FindUnreachable(bool onlyIfAll)
    {
        (int Id, BrokerAddress Address)[] brokers = _brokers;
        (int Id, BrokerAddress Address)[] lost = Array.FindAll(brokers, broker => IsUnreachable(broker.Address));
        bool isAll = lost.Length == brokers.Length;
        if (lost is not [var (id, address), ..] || (onlyIfAll && !isAll)
            || _contacts.FirstOrDefault(one => one.Value is { HasResponded: true, IsController: false, Failure: null })
                is not (var responder, not null))
        {
            return null;
        }

        return new(
            $"{responder} responds, but broker {id} advertises {address}, which this machine cannot use: "
            + FailureOf(_contacts[address]),
            isAll
                ? $"set advertised.listeners of {(lost.Length == 1 ? $"broker {id}" : "each broker")} to an address "
                    + "that its clients can reach; for a container, that is the published host and port"
                : $"'kraftsharp cluster health' shows if broker {id} is down; if it runs, correct its "
                    + "advertised.listeners");
    }

    private Diagnosis? FindShared() =>
        _brokers.GroupBy(broker => broker.Address, broker => broker.Id).FirstOrDefault(ids => ids.Count() > 1)
            is { } shared
            ? new(
                $"brokers {string.Join(" and ", shared)} advertise the same address, {shared.Key}",
                "give each broker an address of its own in advertised.listeners")
            : null;

    private Diagnosis? FindController() =>
        _contacts.FirstOrDefault(one => one.Value.IsController) is (var address, not null)
            ? new(
                $"{address} is the listener of a controller, which serves no clients",
                "name the port of a broker with -b HOST:PORT, such as 9092")
            : null;

    private string? FailureOf(Contact contact) =>
        contact.Failure ?? (contact.StartedAt is { } at && time.GetElapsedTime(at) >= MinSilence ? Silence : null);

    private void Change(BrokerAddress address, Func<Contact, Contact> change) =>
        Read(() => _contacts[address] = change(_contacts.GetValueOrDefault(address) ?? new Contact()));

    private T Read<T>(Func<T> read)
    {
        lock (_gate)
        {
            return read();
        }
    }

    /// <param name="Failure">The reason why the last attempt to connect has failed.</param>
    /// <param name="StartedAt">The start of a pending attempt.</param>
    private sealed record Contact(
        bool HasResponded = false, bool IsController = false, string? Failure = null, long? StartedAt = null);
}
