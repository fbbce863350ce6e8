using Microsoft.EntityFrameworkCore;

namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>Adds the tables of the outbox and the inbox to a model.</summary>
public static class KafkaModelBuilderExtensions
{
    internal const int MaxNameLength = 255;
    internal const int MaxErrorLength = 1000;

    // Each provider maps this length to its largest type. Oracle's provider for MySQL would store nothing for -1, and
    // without any length, a team's default for strings and arrays would apply.
    private const int Unlimited = int.MaxValue;

    /// <summary>Maps <c>KafkaOutbox</c>, <c>KafkaOutboxLease</c> and <c>KafkaInbox</c> as ordinary entities, so that
    /// the next migration creates them.</summary>
    /// <param name="schema">Null for the model's default schema.</param>
    public static ModelBuilder AddKafkaTables(this ModelBuilder modelBuilder, string? schema = null)
    {
        modelBuilder.Entity<KafkaOutboxRow>(rows =>
        {
            rows.ToTable("KafkaOutbox", schema).HasIndex(row => row.BlockedKeyHash);
            rows.Property(row => row.Topic).HasMaxLength(MaxNameLength);
            rows.Property(row => row.Key).HasMaxLength(Unlimited);
            rows.Property(row => row.Value).HasMaxLength(Unlimited);
            rows.Property(row => row.Headers).HasMaxLength(Unlimited);
            rows.Property(row => row.Error).HasMaxLength(MaxErrorLength);
        });
        modelBuilder.Entity<KafkaOutboxLease>().ToTable("KafkaOutboxLease", schema)
            .Property(lease => lease.Id).ValueGeneratedNever();
        return modelBuilder.Entity<KafkaInboxMark>(marks =>
        {
            marks.ToTable("KafkaInbox", schema).HasIndex(mark => mark.ExpiresAtMs);
            marks.Property(mark => mark.Id).ValueGeneratedNever();
            marks.Property(mark => mark.GroupId).HasMaxLength(MaxNameLength);
        });
    }
}
