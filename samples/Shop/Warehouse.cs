namespace Shop;

/// <summary>A scoped service, like a database context. The configuration lists the items in stock.</summary>
public sealed class Warehouse(IConfiguration configuration)
{
    private readonly string[] _stock = configuration.GetSection("Stock").Get<string[]>() ?? [];

    public Parcel Pack(Order order) => _stock.Contains(order.Item)
        ? new Parcel(order.Id, order.Customer, $"P-{order.Id:D6}")
        : throw new InvalidOperationException($"{order.Item} is out of stock");
}
