using KRaftSharp.Log;
using KRaftSharp.Log.Conditions;
using KRaftSharp.Log.Directories;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Protocol.Topics;

namespace KRaftSharp.Tests.Unit.Log;

/// <summary>A log manager with two temporary directories, which a test can restart.</summary>
internal sealed class ManagerFixture : IDisposable
{
    private readonly Prng _random = new(1);

    public ManagerFixture() => Manager = Open();

    public static TopicPartition Orders { get; } = new("orders", 0);

    public static Uuid OrdersId { get; } = new(1, 2);

    public LogFixture Files { get; } = new();

    public List<string> Warnings { get; } = [];

    /// <summary>The board of the current process.</summary>
    public ConditionBoard Conditions { get; private set; } = null!;

    public LogManager Manager { get; private set; }

    public string First => $"{Files.Root}/a";

    public string Second => $"{Files.Root}/b";

    public PartitionLog Log => Manager.Get(Orders)!;

    public List<StrayLog> Strays => [.. new[] { First, Second }.SelectMany(each => StrayLog.List(Files.Storage, each))];

    /// <summary>Creates orders-0 with offsets 0 to 59, in batches of ten and segments of twenty.</summary>
    public async Task FillAsync(long highWatermark)
    {
        PartitionLog log = Manager.GetOrCreate(Orders, OrdersId, Files.Options, First);
        for (int i = 0; i < 6; i++)
        {
            if (i % 2 == 0)
            {
                log.Roll();
            }

            Assert.True(log.AppendAsLeader(Files.Batch(10), 0).IsSuccess);
        }

        log.SetHighWatermark(highWatermark);
        await log.FlushAsync();
    }

    public async Task RestartAsync(bool isClean, Action? whileStopped = null)
    {
        if (isClean)
        {
            await Manager.CleanShutdownAsync();
        }

        Manager.Dispose();
        whileStopped?.Invoke();
        Manager = Open();
    }

    public StrayRestorer Restorer() => new(Files.Storage, [First, Second], Files.Clock, _random);

    public void Dispose()
    {
        Files.Opened.AddRange(Manager.Logs);
        Manager.Dispose();
        Files.Dispose();
    }

    private LogManager Open() => LogManager.Open(new LogManagerOptions
    {
        Storage = Files.Storage,
        Directories = [First, Second],
        Time = Files.Clock,
        Random = _random,
        Warn = Warnings.Add,
        Conditions = Conditions = new ConditionBoard(Files.Clock, static _ => { }),
    });
}
