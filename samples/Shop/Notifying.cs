using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Hosting;

namespace Shop;

/// <summary>Sends the tracking code of each parcel to its customer. It takes many parcels at once.</summary>
public sealed class Notifying(Mailboxes mailboxes) : IKafkaBatchHandler<string, Parcel>
{
    public ValueTask HandleAsync(IReadOnlyList<TypedRecord<string, Parcel>> records, CancellationToken stopping)
    {
        foreach (Parcel parcel in records.Select(record => record.Value))
        {
            mailboxes.Put(parcel.Customer, parcel.OrderId, $"Order {parcel.OrderId} is shipped: {parcel.TrackingCode}");
        }

        return ValueTask.CompletedTask;
    }
}
