using System.ComponentModel.DataAnnotations;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Update;

namespace KRaftSharp.Tests.Integration.Databases;

/// <summary>A model with each kind of property and relationship, for tests that need only a change tracker.</summary>
internal sealed class CartDb : DbContext
{
    public IUpdateAdapter Tracker => this.GetService<IUpdateAdapterFactory>().Create();

    /// <summary>Tracks a cart with one line, as a query would.</summary>
    public Cart Load() => Attach(new Cart { Id = 1, Total = 10, Lines = [new() { Id = 1 }] }).Entity;

    protected override void OnConfiguring(DbContextOptionsBuilder optionsBuilder) =>
        optionsBuilder.AllowManyProviders().UseSqlite();

    protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.Entity<Cart>(cart =>
    {
        cart.OwnsOne(it => it.Address);
        cart.ComplexProperty(it => it.Discount);
        cart.ComplexCollection(it => it.Coupons, coupon => coupon.ToJson());
    });

    internal sealed class Cart
    {
        public int Id { get; set; }

        public string Status { get; set; } = "open";

        public decimal Total { get; set; }

        public DayOfWeek Delivery { get; set; }

        public DateTime ChangedAt { get; set; }

        public DateTimeOffset? SeenAt { get; set; }

        [ConcurrencyCheck]
        public int Version { get; set; }

        public List<string> Tags { get; set; } = [];

        public Customer? Customer { get; set; }

        public Address Address { get; set; } = new();

        public Coupon Discount { get; set; } = new();

        public List<Coupon> Coupons { get; set; } = [];

        public List<Line> Lines { get; set; } = [];
    }

    internal sealed class Line
    {
        public int Id { get; set; }

        public int CartId { get; set; }
    }

    internal sealed class Customer
    {
        public int Id { get; set; }
    }

    internal sealed class Address
    {
        public string City { get; set; } = "";
    }

    internal sealed class Coupon
    {
        public string Code { get; set; } = "";
    }
}
