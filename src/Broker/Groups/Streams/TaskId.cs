namespace KRaftSharp.Broker.Groups.Streams;

/// <summary>A streams task: one partition of each source topic of a subtopology. Sorted by subtopology, then
/// partition.</summary>
internal readonly record struct TaskId(string Subtopology, int Partition) : IComparable<TaskId>
{
    public int CompareTo(TaskId other)
    {
        int bySubtopology = string.CompareOrdinal(Subtopology, other.Subtopology);
        return bySubtopology != 0 ? bySubtopology : Partition.CompareTo(other.Partition);
    }

    /// <summary>Uses Kafka's task id format.</summary>
    public override string ToString() => $"{Subtopology}_{Partition}";
}
