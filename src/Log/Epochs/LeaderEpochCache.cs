using System.Globalization;
using KRaftSharp.Log.Checkpoints;
using KRaftSharp.Log.Indexes;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol.Primitives;

namespace KRaftSharp.Log.Epochs;

/// <summary>The start offset of each leader epoch (KIP-101). Written by the log's owner, read by any thread.</summary>
/// <remarks>
/// <para>The epochs show where two replicas differ after a change of the leader. Say a follower has records of epoch 3
/// up to offset 120, but in the new leader's log epoch 4 begins at 100. The follower's records from 100 on are then not
/// the leader's, and it truncates them.</para>
/// <para>A flush writes the file before it advances the recovery point. Epochs lost in a crash therefore belong to
/// batches that recovery scans.</para>
/// </remarks>
public sealed class LeaderEpochCache
{
    internal const int Fields = 2;

    private AppendList<EpochEntry> _entries = AppendList<EpochEntry>.Empty;

    // The entries before the last call of HideBefore.
    private EpochEntry[] _hidden = [];
    private bool _isDirty;

    internal LeaderEpochCache()
    {
    }

    /// <summary>An immutable snapshot, increasing in both epoch and offset.</summary>
    public IReadOnlyList<EpochEntry> Entries => Volatile.Read(ref _entries);

    /// <summary>-1 when there is none.</summary>
    public int LatestEpoch => Volatile.Read(ref _entries) is [.., var last] ? last.Epoch : -1;

    /// <summary>The epoch of the record at an offset; -1 when unknown.</summary>
    public int EpochOf(long offset)
    {
        AppendList<EpochEntry> entries = Volatile.Read(ref _entries);
        int count = entries.CountBelow(offset, static entry => entry.StartOffset - 1);
        return count > 0 ? entries[count - 1].Epoch : -1;
    }

    /// <summary>Returns the largest epoch not above <paramref name="epoch"/> and its end offset.</summary>
    /// <remarks>Returns null for an epoch above all known ones. An epoch below all known ones ends at the first known
    /// offset.</remarks>
    public (int Epoch, long EndOffset)? EndOffsetFor(int epoch, long logEndOffset)
    {
        AppendList<EpochEntry> entries = Volatile.Read(ref _entries);
        if (epoch == -1 || entries.Count == 0 || epoch > entries[^1].Epoch)
        {
            return null;
        }

        if (epoch == entries[^1].Epoch)
        {
            return (epoch, logEndOffset);
        }

        int next = entries.CountBelow(epoch + 1L, static entry => entry.Epoch);
        return (next == 0 ? epoch : entries[next - 1].Epoch, entries[next].StartOffset);
    }

    /// <summary>Records the start offset of an epoch. Ignores an epoch that is not newer than the latest.</summary>
    internal void Assign(int epoch, long startOffset)
    {
        AppendList<EpochEntry> entries = _entries;
        if (epoch < 0 || (entries.Count > 0 && entries[^1].Epoch >= epoch && entries[^1].StartOffset <= startOffset))
        {
            return;
        }

        // Entries that are not lower in both epoch and offset belong to truncated history.
        int kept = Math.Min(entries.CountBelow(epoch, static entry => entry.Epoch), CountBefore(startOffset));
        Replace(entries.Prefix(kept).With(new EpochEntry(epoch, startOffset)));
    }

    /// <summary>Like <see cref="Assign"/>, for a batch on disk. Removes conflicting entries, which a truncation left
    /// behind.</summary>
    internal void Confirm(int epoch, long baseOffset)
    {
        AppendList<EpochEntry> entries = _entries;
        if (entries.Count > 0 && entries[^1].StartOffset >= baseOffset && entries[^1].Epoch != epoch)
        {
            TruncateFromEnd(baseOffset);
        }

        Assign(epoch, baseOffset);
    }

    /// <summary>Removes epochs that start at or above an offset.</summary>
    internal void TruncateFromEnd(long endOffset)
    {
        AppendList<EpochEntry> entries = _entries;
        if (entries.Count > 0 && entries[^1].StartOffset >= endOffset)
        {
            Replace(entries.Prefix(CountBefore(endOffset)));
        }
    }

    /// <summary>Removes epochs that end at or below an offset, and moves the start of the next one to it.</summary>
    internal void TruncateFromStart(long startOffset)
    {
        if (CountBefore(startOffset) > 0)
        {
            Replace(From([.. _entries.Span], startOffset));
        }
    }

    /// <summary>Like <see cref="TruncateFromStart"/>, but the file keeps the entries until the next load.</summary>
    /// <remarks>A crash can move the log start back to its checkpoint. Remote records are found by their epochs.
    /// </remarks>
    internal void HideBefore(long startOffset)
    {
        _hidden = WithHidden();
        TruncateFromStart(startOffset);
    }

    /// <summary>Returns the entries as they are from an offset on; the same array if that changes nothing.</summary>
    internal static EpochEntry[] From(EpochEntry[] entries, long startOffset)
    {
        int kept = entries.Length - 1;
        while (kept >= 0 && entries[kept].StartOffset > startOffset)
        {
            kept--;
        }

        return kept > 0 || (kept == 0 && entries[0].StartOffset < startOffset)
            ? [entries[kept] with { StartOffset = startOffset }, .. entries[(kept + 1)..]]
            : entries;
    }

    internal void Clear()
    {
        if (_entries.Count > 0)
        {
            Replace(AppendList<EpochEntry>.Empty);
        }
    }

    internal void Load(IStorage storage, string path) =>
        Volatile.Write(ref _entries, new(Parse(CheckpointText.TryRead(storage, path, Fields) ?? [])));

    /// <summary>Reads the lines of a file up to the first malformed or non-increasing entry.</summary>
    internal static EpochEntry[] Parse(List<string[]> lines)
    {
        List<EpochEntry> entries = [];
        foreach (string[] fields in lines)
        {
            if (!int.TryParse(fields[0], NumberStyles.None, CultureInfo.InvariantCulture, out int epoch)
                || !long.TryParse(fields[1], NumberStyles.None, CultureInfo.InvariantCulture, out long startOffset)
                || (entries.Count > 0 && (epoch <= entries[^1].Epoch || startOffset <= entries[^1].StartOffset)))
            {
                break;
            }

            entries.Add(new EpochEntry(epoch, startOffset));
        }

        return [.. entries];
    }

    internal static byte[] Format(EpochEntry[] entries) => CheckpointText.Format(entries, static (text, entry) =>
        text.Append(CultureInfo.InvariantCulture, $"{entry.Epoch} {entry.StartOffset}"));

    internal bool HasChanges => _isDirty;

    /// <summary>Returns the file contents if they changed since the last call, otherwise null. On the owner's
    /// strand.</summary>
    internal byte[]? TakeChanges()
    {
        if (!_isDirty)
        {
            return null;
        }

        _isDirty = false;
        return Format(WithHidden());
    }

    internal void Replace(EpochEntry[] entries) => Replace(new AppendList<EpochEntry>(entries));

    private int CountBefore(long offset) => _entries.CountBelow(offset, static entry => entry.StartOffset);

    private void Replace(AppendList<EpochEntry> entries)
    {
        Invariant.Require(
            entries.Count < 2 || (entries[^2].Epoch < entries[^1].Epoch
                && entries[^2].StartOffset < entries[^1].StartOffset),
            "leader epochs increase with their start offsets", entries.Count < 2 ? default : entries[^2],
            entries.Count == 0 ? default : entries[^1]);
        _isDirty = true;
        Volatile.Write(ref _entries, entries);
    }

    private EpochEntry[] WithHidden()
    {
        for (int i = 0; i < _hidden.Length && _entries is [var first, ..]; i++)
        {
            if (_hidden[i].Epoch == first.Epoch && _hidden[i].StartOffset <= first.StartOffset)
            {
                return [.. _hidden.AsSpan(..(i + 1)), .. _entries.Span[1..]];
            }
        }

        return [.. _entries.Span];
    }
}
