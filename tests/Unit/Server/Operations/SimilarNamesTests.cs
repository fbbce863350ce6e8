using KRaftSharp.Operations.Effects;

namespace KRaftSharp.Tests.Unit.Server.Operations;

public sealed class SimilarNamesTests
{
    [Theory]
    [InlineData("biling", "billing", true)]
    [InlineData("billings", "billing", true)]
    [InlineData("bolling", "billing", true)]
    [InlineData("ordres", "orders", true)]
    [InlineData("Billing", "billing", true)]
    [InlineData("order_events", "orderEvents", true)]
    [InlineData("shop.oders.v1", "shop.orders.v1", true)]
    [InlineData("billing", "billing", false)]
    [InlineData("billing-v2", "billing", false)]
    [InlineData("orders2", "orders", false)]
    [InlineData("worker-1", "worker-2", false)]
    [InlineData("logs-2026", "logs-2027", false)]
    [InlineData("app-1.12", "app-11.2", false)]
    [InlineData("orders-eu", "orders-es", false)]
    [InlineData("groupA", "groupB", false)]
    [InlineData("importer", "exporter", false)]
    public void Typos_NewName_AreOnlySlipsOfALetter(string name, string known, bool isTypo) =>
        Assert.Equal(isTypo, SimilarNames.Typos(name, [known]) is [_]);

    [Fact]
    public void Of_ANameLongerThanTheComparedPart_FindsNoUnrelatedName() =>
        Assert.Empty(SimilarNames.Of(new string('x', 1500), ["log.dirs"]));
}
