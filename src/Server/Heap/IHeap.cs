namespace KRaftSharp.Server.Heap;

/// <summary>The managed heap of a process.</summary>
internal interface IHeap
{
    long LimitBytes { get; }

    /// <summary>The size of all objects, including garbage.</summary>
    long UsedBytes { get; }

    /// <summary>The size of the objects that have survived the last full collection.</summary>
    long SurvivedBytes { get; }

    /// <summary>Starts a full collection in the background.</summary>
    void Collect();
}
