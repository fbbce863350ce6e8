using KRaftSharp.Client.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore;

namespace KRaftSharp.Tests.Integration.Databases;

/// <summary>The copy of a failed save shows whether a later save does the same work.</summary>
public sealed class ChangeSetTests : IDisposable
{
    private readonly CartDb _db = new();

    public void Dispose() => _db.Dispose();

    [Theory]
    [InlineData("nothing", null)]
    [InlineData("stamps", null)]
    [InlineData("another row", null)]
    [InlineData("status", "Cart.Status")]
    [InlineData("tag", "Cart.Tags")]
    [InlineData("city", "Address.City")]
    [InlineData("discount", "Cart.Code")]
    [InlineData("coupon", "Cart.Coupons")]
    [InlineData("further coupon", "Cart.Coupons")]
    public void DescribeDifference_AfterAChange_NamesThePropertyThatIsCompared(string change, string? property)
    {
        foreach (bool isNew in (bool[])[false, true])
        {
            _db.ChangeTracker.Clear();
            CartDb.Cart cart = isNew ? _db.Add(new CartDb.Cart { Lines = [new()] }).Entity : _db.Load();
            Array.ForEach(
                ["stamps", "status", "tag", "city", "discount", "further coupon"], first => Change(cart, first));
            ChangeSet failed = Copy();

            Change(cart, change);

            Assert.Equal(
                property is null ? null : $"this save does not write the same value to {property}",
                failed.DescribeDifference(Copy()));
        }
    }

    [Theory]
    [InlineData(EntityState.Added, EntityState.Modified, "insert")]
    [InlineData(EntityState.Modified, EntityState.Deleted, "update")]
    [InlineData(EntityState.Deleted, EntityState.Unchanged, "delete")]
    public void DescribeDifference_RowHasAnotherState_NamesTheStatement(EntityState old, EntityState now, string verb)
    {
        CartDb.Line line = new() { Id = 1, CartId = 1 };
        _db.Entry(line).State = old;
        ChangeSet failed = Copy();

        _db.Entry(line).State = now;

        Assert.Equal($"this save does not {verb} the same Line", failed.DescribeDifference(Copy()));
    }

    [Fact]
    public void DescribeDifference_RowIsLoadedAgain_ComparesTheNewEntity()
    {
        _db.Load().Status = "paid";
        ChangeSet failed = Copy();
        _db.ChangeTracker.Clear();
        CartDb.Cart again = _db.Load();

        again.Total = 0;
        Assert.EndsWith("Cart.Status", failed.DescribeDifference(Copy()));
        again.Status = "paid";
        Assert.Null(failed.DescribeDifference(Copy()));
    }

    [Theory]
    [InlineData("nothing", true)]
    [InlineData("stamps", true)]
    [InlineData("status", true)]
    [InlineData("delivery", true)]
    [InlineData("reload and deposit", true)]
    [InlineData("deposit", false)]
    [InlineData("another row", false)]
    public void CanBeRetriedBy_AfterAChange_IsFalseForFurtherWork(string change, bool isRetry)
    {
        CartDb.Cart cart = _db.Load();
        Array.ForEach(["stamps", "status", "delivery", "deposit"], first => Change(cart, first));
        ChangeSet failed = Copy();

        Change(cart, change);

        Assert.Equal(isRetry, failed.CanBeRetriedBy(Copy()));
    }

    private ChangeSet Copy()
    {
        _db.ChangeTracker.DetectChanges();
        return new(_db.Tracker.Entries);
    }

    private void Change(CartDb.Cart cart, string change)
    {
        Action apply = change switch
        {
            "nothing" => () => _db.ChangeTracker.DetectChanges(),
            "stamps" => Stamp,
            "another row" => () => _db.Add(new CartDb.Customer()),
            "status" => () => cart.Status += "+",
            "delivery" => () => cart.Delivery++,
            "tag" => () => cart.Tags.Add("gift"),
            "city" => () => cart.Address.City += "+",
            "discount" => () => cart.Discount.Code += "+",
            "coupon" => () => cart.Coupons[0].Code += "+",
            "further coupon" => () => cart.Coupons.Add(new()),
            "deposit" => () => cart.Total += 5,
            "reload and deposit" => DepositOnAnotherTotal,
            _ => throw new ArgumentException(change),
        };
        apply();

        void Stamp()
        {
            cart.Version++;
            cart.ChangedAt = cart.ChangedAt.AddDays(1);
            cart.SeenAt = DateTimeOffset.UnixEpoch.AddDays(cart.Version);
        }

        void DepositOnAnotherTotal()
        {
            _db.Entry(cart).Property(it => it.Total).OriginalValue = 100;
            cart.Total = 110;
        }
    }
}
