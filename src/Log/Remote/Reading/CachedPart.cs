using KRaftSharp.Protocol;

namespace KRaftSharp.Log.Remote.Reading;

internal enum PartKind
{
    Manifest,

    /// <summary>A range of the segment file, in an array of the pool.</summary>
    Block,

    Index,
}

/// <param name="Position">The first byte of a block, or the kind of an index.</param>
internal sealed record PartKey(Uuid SegmentId, PartKind Kind, int Position = 0, int Length = 0);

/// <summary>The way to one part of a remote segment.</summary>
/// <param name="Bytes">The memory that loading needs.</param>
/// <param name="Load">Returns the part, and the memory that it keeps.</param>
internal readonly record struct PartSource(
    PartKey Key, long Bytes, Func<CancellationToken, Task<(object Value, long Bytes)>> Load);

/// <summary>One part of a remote segment in the <see cref="RemoteCache"/>, which owns its state.</summary>
internal sealed class CachedPart
{
    public CachedPart(PartSource source)
    {
        Source = source;
        Node = new LinkedListNode<CachedPart>(this);
    }

    public PartSource Source { get; }

    public LinkedListNode<CachedPart> Node { get; }

    /// <summary>Null until it is loaded. Valid while the part is pinned.</summary>
    public object? Value { get; set; }

    public Exception? Error { get; set; }

    /// <summary>The number of readers, and one for a load in progress.</summary>
    public int Pins { get; set; }

    /// <summary>The memory that counts against the limit.</summary>
    public long Bytes { get; set; }

    /// <summary>The run that loaded this block ahead, or null.</summary>
    public ReadRun? Run { get; init; }

    /// <summary>False while no reader has asked for it.</summary>
    public bool IsUsed { get; set; }

    /// <summary>True once it has left the cache. Its memory follows with the last pin.</summary>
    public bool IsDropped { get; set; }

    public long UsedAtMs { get; set; }

    public long LoadedAtMs { get; set; }

    /// <summary>One for each reader: of several continuations of one task, all but the first would run in the thread
    /// pool.</summary>
    public List<TaskCompletionSource> Waiters { get; } = [];

    public bool IsDone => Value is not null || Error is not null;
}
