using System.Threading.Channels;
using KRaftSharp.Broker.Events;
using KRaftSharp.Log.Conditions;
using KRaftSharp.Log.Space;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Server.Events;

/// <summary>Stores a node's events in a file, so that they survive a restart.</summary>
/// <remarks>One background task appends the new events, so no request waits for the disk. It replaces the whole file at
/// the start, after a failure, and when the file has doubled. So the file has at most about twice the events that
/// the <see cref="EventLog"/> keeps. It is a plain file next to <c>meta.properties</c>, where Apache Kafka and older
/// releases ignore it. It leaves the last space of a full disk to the metadata log and the committed offsets.</remarks>
internal sealed class EventJournal : IAsyncDisposable
{
    public const string FileName = "kraftsharp-events.jsonl";

    // An empty file, which needs no space. It exists while the events' file lacks events that could not be written.
    private const string BehindSuffix = ".behind";

    private const long MinReplacedBytes = 1 << 20;

    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan CloseTimeout = TimeSpan.FromSeconds(5);

    private static readonly ConditionKind Unsaved = new(
        "events-unsaved", "A node cannot store its events, so a restart would lose the newest ones",
        "Check the disk of the metadata directory, and the permissions of the file in the finding.")
    {
        ExplainedBy = [HealthCodes.DiskFull, HealthCodes.MetadataDiskFull, HealthCodes.OfflineDirs],
    };

    private readonly Channel<bool> _wakes = Channel.CreateBounded<bool>(1);
    private readonly EventLog _events;
    private readonly IStorage _storage;
    private readonly ConditionBoard _conditions;
    private readonly DirectorySpace? _space;
    private readonly string _path;
    private readonly ITimer _retry;
    private Task _writing = Task.CompletedTask;

    // After a failure, each attempt formats all events. So only the timer starts the next one, not each new event.
    private volatile bool _awaitsRetry;

    // Only the background task uses these. Without a last id, its next write replaces the file.
    private long? _lastId;
    private long _replacedBytes;

    /// <summary>Reads the stored events into the log, and writes nothing yet.</summary>
    public EventJournal(
        EventLog events, IStorage storage, string directory, ConditionBoard conditions, TimeProvider time)
    {
        _events = events;
        _storage = storage;
        _conditions = conditions;
        _path = $"{directory}/{FileName}";
        _space = (storage as GuardedStorage)?.Find(_path);
        _retry = time.CreateTimer(_ => Retry(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        try
        {
            List<KeptEvent> entries = storage.FileExists(_path) ? EventLines.Parse(storage.ReadAllBytes(_path)) : [];
            if (storage.FileExists(_path + BehindSuffix))
            {
                entries.Add(new KeptEvent(time.WallClockMs()));
            }

            events.Restore(entries);
        }
        catch (StorageException error)
        {
            conditions.Raise(Unsaved, _path, new($"The earlier events are lost: {error.Message}") { PatienceMs = 0 });
        }
    }

    public void Start()
    {
        _events.Added = Wake;
        Wake();
        _writing = WriteAllAsync();
        _writing.OwnedBy(_conditions.OwnerOf(Unsaved, _path));
    }

    /// <summary>Waits for the last events to be stored, unless the disk hangs.</summary>
    public async ValueTask DisposeAsync()
    {
        Retry();
        _wakes.Writer.TryComplete();
        await _writing.WaitAsync(CloseTimeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _retry.DisposeAsync();
    }

    private void Wake() => _wakes.Writer.TryWrite(true);

    private void Retry()
    {
        _awaitsRetry = false;
        Wake();
    }

    private async Task WriteAllAsync()
    {
        await foreach (bool _ in _wakes.Reader.ReadAllAsync().Where(_ => !_awaitsRetry))
        {
            try
            {
                await _storage.RunFlushesAsync(WriteOrMark);
                _conditions.Clear(Unsaved, _path);
            }
            catch (StorageException error)
            {
                _lastId = null;
                _awaitsRetry = true;
                _conditions.Raise(Unsaved, _path, new(error.Message));
                _retry.Change(RetryDelay, Timeout.InfiniteTimeSpan);
            }
        }
    }

    private void WriteOrMark()
    {
        try
        {
            Write();
        }
        catch (StorageException)
        {
            _storage.Open(_path + BehindSuffix, StorageOpenMode.OpenOrCreate).Dispose();
            throw;
        }
    }

    private void Write()
    {
        List<KeptEvent> entries = _events.Export(_lastId);
        byte[] lines = EventLines.Format(entries);
        long? newestId = entries.LastOrDefault()?.Event?.Id;
        if (_lastId is null)
        {
            // At the start, the node has not measured the space yet.
            _space?.Refresh();
            RequireRoom(lines.Length);
            _storage.WriteAtomically(_path, lines);
            _storage.Delete(_path + BehindSuffix);
            _replacedBytes = lines.Length;
            _lastId = newestId ?? 0;
            return;
        }

        RequireRoom(lines.Length);
        using IStorageFile file = _storage.Open(_path, StorageOpenMode.Existing);
        file.Write(lines, file.Length);
        file.Flush();
        _lastId = file.Length > Math.Max(MinReplacedBytes, 2 * _replacedBytes) ? null : newestId ?? _lastId;
    }

    private void RequireRoom(long bytes)
    {
        if (_space?.HasRoom(SpaceUse.Upkeep, bytes) == false)
        {
            throw new StorageException($"The disk has no room for {_path}");
        }
    }
}
