namespace KRaftSharp.Protocol;

/// <summary>The steps of a restore that keeps the offsets. Each is safe to repeat.</summary>
public enum RestoreStep : sbyte
{
    /// <summary>Lists the topics of the restore, and checks that all brokers support it.</summary>
    Describe = 0,

    /// <summary>Creates topics that are closed to writers: all that the restore does not have yet, or none.</summary>
    Begin = 1,

    /// <summary>Appends batches and moves log starts at the partitions' leader, and waits for the replicas.</summary>
    Append = 2,

    /// <summary>Aborts the open transactions, and then opens all topics of the restore at once.</summary>
    Finish = 3,
}
