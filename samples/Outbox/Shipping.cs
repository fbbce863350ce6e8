using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Hosting;

namespace Outbox;

/// <summary>Inserts a shipment for each order. The inbox leaves out the orders that were handled before.</summary>
public sealed class Shipping(ShopDb db) : IKafkaBatchHandler<string, Order>
{
    public async ValueTask HandleAsync(IReadOnlyList<TypedRecord<string, Order>> records, CancellationToken stopping)
    {
        IEnumerable<Order> orders = records.Select(record => record.Value).Where(order => order is not null);
        db.Shipments.AddRange(orders.Select(order => new Shipment(order.Id, order.Customer)));
        await db.SaveChangesAsync(stopping);
    }

    // An order must not be overtaken by its customer's later ones, even after its last retry. So it is retried until it
    // succeeds, and only a record that cannot be read becomes a dead letter.
    public ValueTask<RecordErrorAction?> OnErrorAsync(
        ConsumerRecord record, Exception exception, int attempt, CancellationToken stopping) =>
        new(exception is RecordDeserializationException ? RecordErrorAction.DeadLetter : RecordErrorAction.Retry);
}
