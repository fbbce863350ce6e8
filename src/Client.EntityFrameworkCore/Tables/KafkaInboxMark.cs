namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>The mark that a group has handled a record: a row of the table <c>KafkaInbox</c>.</summary>
public class KafkaInboxMark
{
    /// <summary>A hash of the group and of the record's identity.</summary>
    public Guid Id { get; set; }

    public string GroupId { get; set; } = "";

    /// <summary>The time from which the mark may be deleted, in Unix milliseconds.</summary>
    public long ExpiresAtMs { get; set; }
}
