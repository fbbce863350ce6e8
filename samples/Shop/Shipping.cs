using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Hosting;
using KRaftSharp.Client.Producer;

namespace Shop;

/// <summary>Packs each order. If the item is out of stock, the order is retried later.</summary>
public sealed class Shipping(Warehouse warehouse, ITopicProducer<string, Parcel> parcels) : IKafkaHandler<string, Order>
{
    public async ValueTask HandleAsync(TypedRecord<string, Order> record, CancellationToken stopping)
    {
        Parcel parcel = warehouse.Pack(record.Value);
        await parcels.SendAsync(parcel.Customer, parcel, cancellation: stopping);
    }
}
