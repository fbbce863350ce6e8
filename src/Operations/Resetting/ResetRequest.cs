using KRaftSharp.Client;

namespace KRaftSharp.Operations.Resetting;

/// <summary>An offset reset as a front end has parsed it.</summary>
/// <param name="Target">Ignored if the offsets are given, or are those of another group.</param>
internal sealed record ResetRequest(string Group, ResetTarget Target)
{
    /// <summary>The topics, each with some partitions or with null for all. Null takes the partitions in which the
    /// group has an offset, or all of the given offsets.</summary>
    public IReadOnlyList<(string Topic, int[]? Partitions)>? Topics { get; init; }

    /// <summary>If set, only these partition numbers of all those topics are reset.</summary>
    public IReadOnlyList<int>? Partitions { get; init; }

    /// <summary>The new offset of each partition, as from a file.</summary>
    public IReadOnlyDictionary<TopicPartition, long>? Offsets { get; init; }

    /// <summary>True if the time was given as a bare number, which may be seconds or a date by mistake.</summary>
    public bool IsTimeANumber { get; init; }

    /// <summary>The group whose offsets are copied.</summary>
    public string? SourceGroup { get; init; }
}
