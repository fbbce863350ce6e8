namespace Shop;

public sealed record Order(int Id, string Customer, string Item);

public sealed record Parcel(int OrderId, string Customer, string TrackingCode);
