namespace KRaftSharp.Server.Admin.Search;

/// <summary>Collects the partitions with records that a search could not read for one reason, and words the warnings.
/// </summary>
/// <remarks>The first warning is given at once. If it waited for the end, and the serving node failed, the CLI would
/// resume behind those records at another node, and nobody would name them. The CLI prints each new text, so a warning
/// never changes: partitions that are found later get one more.</remarks>
/// <param name="describe">Makes the warning from a list of offsets and partitions.</param>
internal sealed class UnreadRecords(Func<string, string> describe)
{
    private const int MaxNamedOffsets = 3;

    private readonly HashSet<int> _partitions = [];
    private readonly SortedDictionary<int, long> _unnamed = [];
    private readonly List<string> _warnings = [];

    /// <param name="offset">The offset of such a record, or null if the round has met none.</param>
    public void Add(int partition, long? offset)
    {
        if (offset is { } first && _partitions.Add(partition))
        {
            _unnamed[partition] = first;
        }
    }

    /// <param name="isScanning">True if more partitions may follow soon, which are then named together.</param>
    public IReadOnlyList<string> Describe(bool isScanning)
    {
        if (_unnamed.Count > 0 && !(isScanning && _warnings.Count > 0))
        {
            var places = _unnamed.Take(MaxNamedOffsets).Select(one => $"offset {one.Value} of partition {one.Key}");
            string others = string.Join(", ", _unnamed.Keys.Skip(MaxNamedOffsets));
            _warnings.Add(describe(string.Join(", ", places) + (others is "" ? "" : $", and in partition {others}")));
            _unnamed.Clear();
        }

        return _warnings;
    }
}
