using System.ComponentModel.DataAnnotations;
using KRaftSharp.Client.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore;

namespace KRaftSharp.Tests.Integration.Databases;

/// <summary>The outbox recognizes the work of a failed save, however the application has mapped its entities.</summary>
public sealed class WorkTests
{
    private static readonly Dictionary<string, Action<Invoices, Invoice>> Edits = new()
    {
        ["a column beside owned values"] = (_, invoice) => invoice.Status = "paid",
        ["a replaced owned value"] = (_, invoice) => invoice.Address = new() { City = "Lyon" },
        ["an item of an owned JSON list"] = (_, invoice) => invoice.Notes.Add(new() { Text = "late" }),
        ["an item of a complex collection"] = (_, invoice) => invoice.Lines.Add(new() { Item = "tea" }),
        ["a list of strings"] = (_, invoice) => invoice.Labels = ["urgent"],
        ["a whole graph"] = (db, invoice) => db.Update(invoice),
        ["a delete"] = (db, invoice) => db.Remove(invoice),
    };

    public static TheoryData<string> EditNames => [.. Edits.Keys];

    [Theory]
    [MemberData(nameof(EditNames))]
    public void CompareTo_NothingHappensAfterAFailedSave_FindsAllWorkUnchanged(string edit)
    {
        using Invoices db = new();
        Edits[edit](db, db.Load(1));
        Work failed = db.FailASave();

        Work.Difference difference = failed.CompareTo(db.FailASave(), [], events: 1);

        Assert.NotEqual(0, difference.Remaining);
        Assert.Equal((0, false, false), (difference.GivenUp.Count, difference.HasMore, difference.IsReloaded));
    }

    [Fact]
    public void CompareTo_OneOfTwoRowsWithAClassAsItsIdIsDetached_FindsThatChangeGivenUp()
    {
        using Invoices db = new();
        (Invoice first, Invoice second) = (db.Load(1), db.Load(2));
        first.Status = second.Status = "paid";
        Work failed = db.FailASave();
        db.Entry(first).State = EntityState.Detached;

        Work.Difference difference = failed.CompareTo(db.FailASave(), [], events: 2);

        Assert.Same(first, Assert.Single(difference.GivenUp).Entity);
    }

    [Theory]
    [InlineData(1, 1, false)] // a version
    [InlineData(2, 2, false)] // a version that grows with each event
    [InlineData(638_000_000_000_000_000, 1, false)] // a time
    [InlineData(10, 1, true)] // a deposit
    [InlineData(-1, 1, true)] // a sale
    public void CompareTo_ATokenChangesAgain_IsFurtherWorkOnlyForAnAmount(long step, int events, bool isAmount)
    {
        using Invoices db = new();
        Invoice invoice = db.Load(1);
        (invoice.Status, invoice.Token) = ("paid", step);
        Work failed = db.FailASave();
        invoice.Token += step;

        Assert.Equal(isAmount, failed.CompareTo(db.FailASave(), [], events).HasMore);
    }

    /// <summary>A context whose database has no tables, so that each save fails.</summary>
    private sealed class Invoices : DbContext
    {
        public Invoice Load(int id) => Attach(new Invoice { Id = new(id) }).Entity;

        public Work FailASave()
        {
            Assert.Throws<DbUpdateException>(() => SaveChanges());
            return new(this, part: null, statements: 0, _ => false);
        }

        protected override void OnConfiguring(DbContextOptionsBuilder optionsBuilder) =>
            optionsBuilder.UseSqlite("Data Source=:memory:").AllowManyProviders();

        protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.Entity<Invoice>(invoice =>
        {
            invoice.Property(it => it.Id).HasConversion(id => id.Value, value => new(value)).ValueGeneratedNever();
            invoice.OwnsOne(it => it.Address);
            invoice.OwnsMany(it => it.Notes, notes => notes.ToJson());
            invoice.ComplexCollection(it => it.Lines, lines => lines.ToJson());
        });
    }

    private sealed class Invoice
    {
        public required InvoiceId Id { get; init; }

        public string Status { get; set; } = "new";

        [ConcurrencyCheck]
        public long Token { get; set; }

        public Address Address { get; set; } = new() { City = "Graz" };

        public List<string> Labels { get; set; } = [];

        public List<Note> Notes { get; init; } = [];

        public List<Line> Lines { get; init; } = [];
    }

    /// <summary>An id without a text of its own, as the value objects of many templates are.</summary>
    private sealed class InvoiceId(int value)
    {
        public int Value => value;

        public override bool Equals(object? obj) => obj is InvoiceId other && other.Value == value;

        public override int GetHashCode() => value;
    }

    private sealed class Address
    {
        public required string City { get; init; }
    }

    private sealed class Note
    {
        public required string Text { get; init; }
    }

    private sealed class Line
    {
        public required string Item { get; init; }
    }
}
