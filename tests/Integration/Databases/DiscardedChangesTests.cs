using KRaftSharp.Client.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore;

namespace KRaftSharp.Tests.Integration.Databases;

/// <summary>Detaching or resetting an entity discards a change, unless requests do it to complete their work.</summary>
public sealed class DiscardedChangesTests : IDisposable
{
    private readonly CartDb _db = new();

    public void Dispose() => _db.Dispose();

    [Theory]
    [InlineData(true, 0, null)]
    [InlineData(true, 7, null)]
    [InlineData(false, 1, "a changed Line was detached")]
    public void NewLine_IsRemoved_CountsOnlyInAStoredCart(bool isCartNew, int cartId, string? cause)
    {
        CartDb.Cart cart = isCartNew ? _db.Add(new CartDb.Cart { Id = cartId }).Entity : _db.Load();
        CartDb.Line line = new();
        cart.Lines.Add(line);

        Assert.Equal(cause, CauseOf(() => cart.Lines.Remove(line)));
    }

    [Fact]
    public void NewCart_OfANewCustomer_IsNoChild()
    {
        CartDb.Cart cart = _db.Add(new CartDb.Cart { Customer = new() }).Entity;

        Assert.NotNull(CauseOf(() => _db.Remove(cart)));
    }

    [Fact]
    public void OwnedValue_IsResetByASoftDelete_DoesNotCount()
    {
        CartDb.Cart cart = _db.Load();
        _db.Remove(cart);

        Assert.Null(CauseOf(() =>
        {
            _db.Entry(cart).State = EntityState.Modified;
            _db.Entry(cart.Address).State = EntityState.Unchanged;
        }));
    }

    [Theory]
    [InlineData(false, null)]
    [InlineData(true, "a changed Address was detached")]
    public void OwnedValue_IsDetached_CountsOnlyIfAPropertyHasChanged(bool isChanged, string? cause)
    {
        CartDb.Cart cart = _db.Load();
        cart.Address.City = isChanged ? "Oslo" : "";

        // A save marks it so if its owner has changed.
        _db.Tracker.Entries.Single(entry => entry.EntityType.IsOwned()).EntityState = EntityState.Modified;

        Assert.Equal(cause, CauseOf(() => _db.Entry(cart.Address).State = EntityState.Detached));
    }

    private string? CauseOf(Action change)
    {
        _db.ChangeTracker.DetectChanges();
        DiscardedChanges discarded = new(_db.Tracker);
        _db.ChangeTracker.StateChanging += (_, changing) =>
        {
            if (changing.NewState is EntityState.Detached or EntityState.Unchanged)
            {
                discarded.OnLeaving(changing, now: 1);
            }
        };
        change();
        _db.ChangeTracker.DetectChanges();
        return discarded.LatestMissingFrom(new(_db.Tracker.Entries))?.Cause.Split(',')[0];
    }
}
