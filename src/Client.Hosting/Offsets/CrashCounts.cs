using System.Globalization;
using System.Text;

namespace KRaftSharp.Client.Hosting;

/// <summary>Counts how often a process has ended during the call for a record of one partition. Thread-safe.</summary>
/// <remarks><para>A consumer group does not count deliveries, so a record that uses up the memory would end its process
/// at each start, permanently. A worker therefore commits before such a call, with metadata that already counts the
/// call as a crash, and commits again without it when the call has ended. If the call for offset 12 is running for the
/// second time, the commit of 10 has <c>kraftsharp-crashes-1:10,2,2;</c>. After the committed offset, each pair is a
/// distance from that offset and a count. The <see cref="FinishedOffsets"/> follow the semicolon.</para>
/// <para>A queue worker does that for each retry. For an ordinary worker that would be too slow, so its commits only
/// have the list without pairs, which its last commit omits. A next owner that finds the list <i>recovers</i>: it
/// counts the calls for its first records, and commits after each poll until it has passed the backlog. If it crashes
/// too, the cause is therefore close to the commit. The pair <c>0,0</c> says so, and more calls are counted then.
/// </para></remarks>
internal sealed class CrashCounts
{
    private const string Prefix = "kraftsharp-crashes-1:";
    private const int MaxCount = 1000;

    // Most crashes have another cause than a record, so few calls are slowed down after the first. The second number
    // exceeds the records that a worker with default options holds between two polls.
    private const int WatchedAfterFirstCrash = 100;
    private const int WatchedAfterLaterCrash = 2000;

    private readonly Lock _lock = new();
    private readonly Dictionary<long, int> _crashes = [];
    private readonly HashSet<long> _running = [];
    private volatile bool _followsCrash;
    private int _leftToWatch;
    private long _watchedBelow;
    private long? _backlogEnd;

    /// <summary>True if the previous owner has crashed, or has passed on the counts of one that did.</summary>
    public bool FollowsCrash => _followsCrash;

    /// <summary>Takes the counts of the previous owner, unless they are invalid or belong to another offset.</summary>
    /// <returns>The commit with the rest of its metadata.</returns>
    public OffsetAndMetadata Inherit(OffsetAndMetadata commit)
    {
        int end = commit.Metadata.IndexOf(';', StringComparison.Ordinal);
        if (end < 0 || !commit.Metadata.StartsWith(Prefix, StringComparison.Ordinal))
        {
            return commit;
        }

        long[] numbers = FinishedOffsets.ParseNumbers(commit.Metadata[Prefix.Length..end]);
        if (numbers[0] == commit.Offset && numbers.Length % 2 == 1 && !numbers.Contains(-1))
        {
            lock (_lock)
            {
                for (int i = 1; i < numbers.Length; i += 2)
                {
                    _crashes[commit.Offset + numbers[i]] = (int)Math.Min(numbers[i + 1], MaxCount);
                }

                _leftToWatch = numbers.Length == 1 ? WatchedAfterFirstCrash : WatchedAfterLaterCrash;
                _followsCrash = true;
            }
        }

        return commit with { Metadata = commit.Metadata[(end + 1)..] };
    }

    /// <summary>Notes that an ordinary worker has taken a record, which its previous owner may have been handling.
    /// </summary>
    /// <param name="end">The partition's high watermark.</param>
    public void OnTaken(long offset, long end)
    {
        lock (_lock)
        {
            _backlogEnd ??= end;
            if (offset < _backlogEnd && _leftToWatch > 0)
            {
                _leftToWatch--;
                _watchedBelow = offset + 1;
            }
        }
    }

    /// <summary>Returns true if records that the crashed owner can have run are still ahead of this commit.</summary>
    public bool IsRecovering(long commit) => commit < _backlogEnd;

    /// <summary>Returns the number of crashes that earlier owners have had during a call for this offset. A crash that
    /// was not counted for any call counts for each of the first records after it.</summary>
    public int Of(long offset)
    {
        if (!_followsCrash)
        {
            return 0;
        }

        lock (_lock)
        {
            return Math.Max(_crashes.GetValueOrDefault(offset), offset < _watchedBelow ? 1 : 0);
        }
    }

    public void OnCallBegun(long offset)
    {
        lock (_lock)
        {
            _running.Add(offset);
        }
    }

    public void OnCallEnded(long offset)
    {
        lock (_lock)
        {
            _running.Remove(offset);
        }
    }

    /// <summary>Returns the beginning of a commit's metadata, with the highest counts that fit. It is empty if there
    /// is nothing to tell.</summary>
    /// <param name="isDrained">True if the worker gives up the partition in order. The calls that it has cancelled are
    /// no crashes.</param>
    /// <param name="countsEachCall">False if the next owner must be able to see a crash without any count.</param>
    public string Format(long commit, bool isDrained, int maxLength, bool countsEachCall = true)
    {
        StringBuilder text = new();
        text.Append(CultureInfo.InvariantCulture, $"{Prefix}{commit}");
        int length = isDrained || countsEachCall || text.Length >= maxLength ? 0 : text.Length;
        foreach ((long offset, int count) in CountsFrom(commit, isDrained))
        {
            text.Append(CultureInfo.InvariantCulture, $",{offset - commit},{count}");
            if (text.Length >= maxLength)
            {
                break;
            }

            length = text.Length;
        }

        return length == 0 ? "" : $"{text.ToString(0, length)};";
    }

    private IEnumerable<KeyValuePair<long, int>> CountsFrom(long commit, bool isDrained)
    {
        Dictionary<long, int> counts;
        lock (_lock)
        {
            counts = _crashes.Where(entry => entry.Value > 0).ToDictionary();
            foreach (long offset in isDrained ? [] : _running)
            {
                counts[offset] = Of(offset) + 1;
            }
        }

        if (!isDrained && IsRecovering(commit))
        {
            counts.TryAdd(commit, 0);
        }

        return counts.Where(entry => entry.Key >= commit).OrderByDescending(it => it.Value).ThenBy(it => it.Key);
    }
}
