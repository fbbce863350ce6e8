namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>The only row of the table <c>KafkaOutboxLease</c>. It says which instance runs the relay.</summary>
public class KafkaOutboxLease
{
    public int Id { get; set; }

    /// <summary>Identifies this outbox in the default transactional id. The relay replaces it if a transaction of
    /// that id cannot end.</summary>
    public Guid OutboxId { get; set; }

    /// <summary>The relay that holds the lease, or null.</summary>
    public Guid? Owner { get; set; }

    /// <summary>Grows with each renewal.</summary>
    public long Version { get; set; }
}
