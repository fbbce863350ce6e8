using KRaftSharp.Broker.Events;

namespace KRaftSharp.Broker.Transactions;

/// <summary>Writes the events that tell an operator why a producer has lost its transaction: another producer took its
/// id, the transaction timed out, or the id expired. Each shard has one, on its strand.</summary>
internal sealed class TransactionEvents(EventLog events)
{
    private const string Expired = "expired";

    private static readonly EventPace Pace = new(perPeriod: 10, maxKeys: 100);

    /// <summary>The client that has initialized each id last. Kafka's records do not name the client, so a new
    /// coordinator does not know it.</summary>
    private readonly Dictionary<string, Owner> _owners = new(StringComparer.Ordinal);

    /// <summary>Notes that a new producer has got the id, or has begun to take it.</summary>
    /// <param name="known">The state before, or null for a new id.</param>
    public void Taken(string id, TransactionMetadata? known, Actor producer)
    {
        Owner before = _owners.GetValueOrDefault(id);
        bool isAborting = known?.Status == TransactionStatus.Ongoing;
        _owners[id] = new Owner(producer, isAborting);

        // A new producer whose first request has aborted an open transaction asks a second time. That is one takeover,
        // and gets one event.
        if (known is not null && before != new Owner(producer, IsAborting: true))
        {
            string earlier = before.Actor is { } actor ? $"the earlier one, '{actor.Client}'," : "the earlier one";
            string what = $"was taken over by a new producer, which fences {earlier} at epoch {known.ProducerEpoch}"
                + (isAborting ? " and aborts its open transaction" : "");
            events.Add(NodeEvent.OfTransaction(EventKinds.Transaction, id, what).By(producer), Pace, $"taken {id}");
        }
    }

    public void TimedOut(TransactionMetadata aborted)
    {
        string id = aborted.TransactionalId;
        NodeEvent told = NodeEvent.OfTransaction(EventKinds.Transaction, id, "its transaction was aborted") with
        {
            Why = $"it was open for longer than transaction.timeout.ms={aborted.TimeoutMs}",
        };
        events.Add(told.By(_owners.GetValueOrDefault(id).Actor), Pace, $"timeout {id}");
    }

    public void Expire(string id)
    {
        _owners.Remove(id, out Owner owner);
        NodeEvent told = NodeEvent.OfTransaction(EventKinds.Transaction, id, Expired) with
        {
            Why = "it was not used within transactional.id.expiration.ms",
        };
        events.Add(told.By(owner.Actor), Pace, Expired);
    }

    private readonly record struct Owner(Actor? Actor, bool IsAborting);
}
