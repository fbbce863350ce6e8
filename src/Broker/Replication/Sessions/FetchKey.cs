using KRaftSharp.Protocol;

namespace KRaftSharp.Broker.Replication.Sessions;

/// <summary>The key of a partition in a fetch: by topic id from version 13, by topic name before.</summary>
internal readonly record struct FetchKey(string? Name, Uuid TopicId, int Partition)
{
    private const int EntryBytes = 200;

    /// <summary>An estimate of the memory that a session needs for this partition.</summary>
    public long SizeBytes => EntryBytes + (sizeof(char) * (Name?.Length ?? 0));

    public bool HasTopicOf(in FetchKey other) => TopicId == other.TopicId && Name == other.Name;
}
