using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Hosting;

namespace Shop;

/// <summary>Sends the tracking code of each parcel to its customer.</summary>
public sealed class Notifying(Mailboxes mailboxes) : IKafkaHandler<string, Parcel>
{
    public ValueTask HandleAsync(TypedRecord<string, Parcel> record, CancellationToken stopping)
    {
        Parcel parcel = record.Value;
        mailboxes.Put(parcel.Customer, parcel.OrderId, $"Order {parcel.OrderId} is shipped: {parcel.TrackingCode}");
        return ValueTask.CompletedTask;
    }
}
