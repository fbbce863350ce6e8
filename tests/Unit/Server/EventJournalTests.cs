using KRaftSharp.Broker.Events;
using KRaftSharp.Log.Conditions;
using KRaftSharp.Log.Space;
using KRaftSharp.Server.Events;
using KRaftSharp.Testing;
using KRaftSharp.Testing.Storage;

namespace KRaftSharp.Tests.Unit.Server;

/// <summary>A node's events survive its restart, and it says from when they are complete.</summary>
public sealed class EventJournalTests
{
    private const string Path = $"/data/{EventJournal.FileName}";

    private readonly MemoryStorage _storage = new();
    private readonly ManualTime _time = new();
    private readonly ConditionBoard _board;

    public EventJournalTests()
    {
        _board = new(_time, _ => { });
        _storage.CreateDirectory("/data");
    }

    [Fact]
    public async Task Events_OfSeveralRuns_AreAllThereAndCompleteSinceTheFirst()
    {
        EventLog first = await RunAsync(log => log.Add(Change("one") with { User = "User:ann", Why = "a\nb" }));
        EventLog second = await RunAsync(log => log.Add(Change("two"), isApart: true));

        EventLog third = await RunAsync(_ => { });

        Assert.Equal(["one", "two"], third.Read().Events.Select(one => one.What));
        Assert.Equal(second.Read().Events, third.Read().Events);
        Assert.Equal(first.Read().SinceMs, third.Read().SinceMs);
    }

    [Fact]
    public async Task Events_FarBeyondTheLimitOfTheirKind_KeepTheFileSmallAndTheOtherKinds()
    {
        EventLog events = EventLog.Detached(_time);
        await using (EventJournal journal = Open(events))
        {
            journal.Start();
            events.Add(Change("rare"));
            for (int round = 0; round < 12; round++)
            {
                Advance();
                for (int i = 0; i < 1000; i++)
                {
                    events.Add(new(EventKinds.Balance, "topic t", $"move {round} {i}".PadRight(200)));
                }

                await Wait.UntilAsync(() => _storage.FileExists(Path) && Stored().Contains($"move {round} 999"));
            }
        }

        Assert.InRange(Stored().Count(letter => letter == '\n'), events.Read().Events.Count, 7000);
        await RunAsync(_ => { });
        EventLog restarted = await RunAsync(_ => { });
        Assert.Equal(events.Read().Events, restarted.Read().Events);
        Assert.Equal(events.Read().SinceMs, restarted.Read().SinceMs);
        Assert.True(restarted.Read(EventKinds.Change).SinceMs < restarted.Read().SinceMs);
    }

    [Fact]
    public async Task File_WithACorruptLineAndATornEnd_GivesTheRestAndSaysSinceWhen()
    {
        await RunAsync(log => Array.ForEach(["one", "two", "three", "four"], what =>
        {
            Advance();
            log.Add(Change(what));
        }));
        byte[] bytes = _storage.ReadAllBytes(Path);
        bytes[bytes.AsSpan().IndexOf("two"u8)] = 0;
        _storage.WriteAtomically(Path, bytes.AsSpan(..^10));

        (List<NodeEvent> events, long sinceMs) = (await RunAsync(_ => { })).Read();

        Assert.Equal(["one", "three"], events.Select(one => one.What));
        Assert.Equal(events[1].TimeMs, sinceMs);
    }

    [Fact]
    public async Task File_WithAnyBytes_NeverStopsTheNode()
    {
        await RunAsync(log => log.Add(Change("one") with { Topic = "t", DurationMs = 5 }));
        byte[] intact = _storage.ReadAllBytes(Path);
        Random random = new(GeneratedValues.First(1));
        for (int i = 0; i < 3000; i++)
        {
            byte[] bytes = [.. intact];
            int at = random.Next(bytes.Length);
            bytes[at] = i % 2 == 0 ? (byte)random.Next(256) : intact[random.Next(intact.Length)];
            EventLog events = EventLog.Detached(_time);

            events.Restore(EventLines.Parse([.. bytes[..at], .. bytes[random.Next(at, at + 2)..]]));

            Assert.InRange(events.Read().Events.Count, 0, 1);
        }
    }

    [Fact]
    public async Task Write_FailsForAWhile_IsAFindingUntilARetryStoresEverything()
    {
        EventLog events = EventLog.Detached(_time);
        await using EventJournal journal = Open(events);
        _storage.DeleteDirectory("/data");
        journal.Start();
        events.Add(Change("one"));
        await Wait.UntilAsync(() => Advance() && _board.Read() is [{ Code: "events-unsaved" }]);

        _storage.CreateDirectory("/data");

        await Wait.UntilAsync(() => Advance() && _board.Read() is []);
        Assert.Contains("one", Stored());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Disk_IsFull_KeepsItsLastSpaceForTheLogsUntilThereIsRoom(bool isFullAtStart)
    {
        await RunAsync(log => log.Add(Change("old")));
        int measurements = 0;
        long free = isFullAtStart ? 1000 : 1 << 20;
        _storage.OnSpace = (_, _) =>
        {
            Interlocked.Increment(ref measurements);
            return (1 << 20, Volatile.Read(ref free));
        };
        DirectorySpace space = new(_storage, "/data", reserveBytes: 16_000);
        EventLog events = EventLog.Detached(_time);
        await using EventJournal journal = new(events, new GuardedStorage(_storage, [space]), "/data", _board, _time);
        events.Add(Change("first"));
        journal.Start();
        if (!isFullAtStart)
        {
            await Wait.UntilAsync(() => Stored().Contains("first"));
            Volatile.Write(ref free, 1000);
            space.Refresh();
        }

        int before = Volatile.Read(ref measurements);
        for (int i = 0; i < 1000; i++)
        {
            events.Add(Change("new"));
            await Task.Yield();
        }

        Assert.InRange(Volatile.Read(ref measurements) - before, 0, 2);
        await Wait.UntilAsync(() => Advance() && _board.Read() is [{ Code: "events-unsaved" }]);
        Assert.Equal((!isFullAtStart, false), (Stored().Contains("first"), Stored().Contains("new")));
        Volatile.Write(ref free, 1 << 20);
        await Wait.UntilAsync(() => Advance() && _board.Read() is []);
        Assert.Contains("new", Stored());
    }

    [Fact]
    public async Task Node_RestartsBeforeItCouldStoreItsEvents_SaysThatTheyAreCompleteOnlySinceThen()
    {
        await RunAsync(log => log.Add(Change("old")));
        _storage.OnSpace = (_, _) => (1 << 20, 1000);
        GuardedStorage full = new(_storage, [new DirectorySpace(_storage, "/data", reserveBytes: 16_000)]);
        EventLog events = EventLog.Detached(_time);
        await using (EventJournal journal = new(events, full, "/data", _board, _time))
        {
            journal.Start();
            events.Add(Change("lost"));
        }

        EventLog restarted = await RunAsync(_ => { });
        long restartMs = _time.NowMs;
        EventLog later = await RunAsync(_ => { });

        Assert.Equal(["old"], restarted.Read().Events.Select(one => one.What));
        Assert.Equal((restartMs, restartMs), (restarted.Read().SinceMs, later.Read().SinceMs));
    }

    private static NodeEvent Change(string what) => new(EventKinds.Change, "cluster", what);

    private bool Advance()
    {
        _time.Advance(10_000);
        return true;
    }

    private string Stored() => System.Text.Encoding.UTF8.GetString(_storage.ReadAllBytes(Path));

    private EventJournal Open(EventLog events) => new(events, _storage, "/data", _board, _time);

    private async Task<EventLog> RunAsync(Action<EventLog> work)
    {
        Advance();
        EventLog events = EventLog.Detached(_time);
        await using EventJournal journal = Open(events);
        journal.Start();
        work(events);
        return events;
    }
}
