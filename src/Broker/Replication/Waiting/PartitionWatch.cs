namespace KRaftSharp.Broker.Replication.Waiting;

/// <summary>The subscription of one fetch session or share group to the changes of one partition.</summary>
/// <remarks>It lasts from one request to the next, so a quiet partition costs its session nothing. The session calls
/// <see cref="Watch"/> before it looks at the partition, and finds each later change among its
/// <see cref="ChangedPartitions"/>.</remarks>
internal abstract class PartitionWatch(ChangedPartitions changes)
{
    public ChangedPartitions Changes => changes;

    /// <summary>True while this watch is among its session's changes. Guarded by their lock.</summary>
    public bool IsChanged { get; set; }

    /// <summary>The list that has this watch, or null. Its lock guards this field and the two links.</summary>
    public WatchList? List { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    public PartitionWatch? Previous { get; set; }

    public PartitionWatch? Next { get; set; }

    /// <summary>Joins a list, unless this watch is still in it. Null ends the subscription.</summary>
    public void Watch(WatchList? list)
    {
        if (List is var current && current != list)
        {
            current?.Remove(this);
            list?.Add(this);
        }
    }
}
