using System.ComponentModel.DataAnnotations;
using KRaftSharp.Client.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore;

namespace KRaftSharp.Tests.Integration.Databases;

/// <summary>An application's context, with our tables in a schema of their own.</summary>
internal sealed class ShopDb(DbContextOptions<ShopDb> options) : DbContext(options)
{
    public DbSet<Item> Items => Set<Item>();

    public DbSet<Product> Products => Set<Product>();

    public bool IsMariaDb => Database.ProviderName!.Contains("MySql");

    /// <summary>True in the contexts with which a test inspects the database.</summary>
    public bool SeesKafkaTables { get; init; }

    /// <summary>Stores a product without saving anything else.</summary>
    public Task<int> InsertProductAsync(int id) => IsMariaDb
        ? Database.ExecuteSqlAsync($"INSERT INTO Products (Id, Version) VALUES ({id}, 0)")
        : Database.ExecuteSqlAsync($"""INSERT INTO "Products" ("Id", "Version") VALUES ({id}, 0)""");

    protected override void OnModelCreating(ModelBuilder modelBuilder)
    {
        // MariaDB has no schemas inside a database.
        modelBuilder.AddKafkaTables(IsMariaDb ? null : "messaging");
        modelBuilder.Entity<Product>().OwnsOne(product => product.Origin);

        // A service with tenants often puts a query filter on each entity. It must hide no row from our package.
        modelBuilder.Entity<KafkaOutboxRow>().HasQueryFilter(_ => SeesKafkaTables);
        modelBuilder.Entity<KafkaOutboxLease>().HasQueryFilter(_ => SeesKafkaTables);
        modelBuilder.Entity<KafkaInboxMark>().HasQueryFilter(_ => SeesKafkaTables);
    }

    // Many teams have such a rule, and it must not cut our columns.
    protected override void ConfigureConventions(ModelConfigurationBuilder configurationBuilder)
    {
        configurationBuilder.Properties<string>().HaveMaxLength(20);
        configurationBuilder.Properties<byte[]>().HaveMaxLength(20);
    }

    /// <summary>A row without a unique name, so that a duplicate shows.</summary>
    internal sealed record Item(string Name)
    {
        public int Id { get; init; }

        /// <summary>The events that <see cref="DomainEvents"/> takes before the next save.</summary>
        internal Queue<string> EventsBeforeSave { get; } = [];

        internal Queue<string> EventsAfterSave { get; } = [];
    }

    /// <summary>A row with a concurrency token, in a table whose name sorts after that of the outbox.</summary>
    internal sealed class Product
    {
        public int Id { get; init; }

        public string? Buyer { get; set; }

        [ConcurrencyCheck]
        public int Version { get; set; }

        public Place Origin { get; init; } = new();
    }

    /// <summary>An owned value. Each save of its product marks it as modified, although nobody changes it.</summary>
    internal sealed class Place
    {
        public string? Country { get; init; }
    }
}
