using KRaftSharp.Protocol;

namespace KRaftSharp.Quorum.Metadata;

/// <summary>The changes to one new or existing topic.</summary>
public sealed class TopicDelta(TopicImage? before)
{
    private readonly HashSet<int> _changed = [];
    private SortedList<int, PartitionChange>? _partitions;

    /// <summary>Null for a new topic.</summary>
    public TopicImage? Before => before;

    public TopicImage After { get; internal set; } = null!;

    public Uuid Id => After.Id;

    public string Name => After.Name;

    public bool IsNew => before is null;

    /// <summary>The partitions that changed, in order.</summary>
    /// <remarks>Built on demand: a controller never asks, nor does a node that replays its log at a start.</remarks>
    public IReadOnlyDictionary<int, PartitionChange> Partitions => _partitions ??= new(_changed.ToDictionary(
        static index => index,
        index => new PartitionChange(before?.Partitions.GetValueOrDefault(index), After.Partitions[index])));

    internal void NoteChanged(int partition)
    {
        _changed.Add(partition);
        _partitions = null;
    }
}
