using System.Collections.Concurrent;

namespace Shop;

/// <summary>The customers' mail, in memory. A record can be handled twice, so an order has at most one mail.</summary>
public sealed class Mailboxes
{
    private readonly ConcurrentDictionary<(string Customer, int OrderId), string> _mails = [];

    public void Put(string customer, int orderId, string text) => _mails[(customer, orderId)] = text;

    public string[] Read(string customer) =>
    [
        .. _mails.Where(mail => mail.Key.Customer == customer).OrderBy(mail => mail.Key.OrderId)
            .Select(mail => mail.Value),
    ];
}
