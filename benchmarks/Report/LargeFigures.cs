using System.Diagnostics;
using System.Net.Sockets;
using KRaftSharp.Benchmarks.Load;
using KRaftSharp.Broker.Peers;
using KRaftSharp.Client;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Primitives;

namespace KRaftSharp.Benchmarks.Report;

/// <summary>The starts and the reads of one node with terabytes of logs. The sides use one directory in turn.</summary>
internal sealed class LargeFigures(string data, int port, Turns turns, bool isQuick)
{
    private const int WriteBytesPerSecond = 10_000_000;
    private const int WarmReplays = 12;

    private readonly LargeLogs _logs = isQuick ? new(20, 3, 32 << 20, 3) : new(1000, 10, 1 << 30, 12);
    private readonly BrokerAddress _address = new("127.0.0.1", port);
    private long[] _ends = [];

    private string LogDirectory => Path.Combine(data, "large");

    private string Config => LogDirectory + ".properties";

    private LoadTopic Topic => field ??= new(new LoadOptions
    {
        Servers = [$"127.0.0.1:{port}"],
        Topic = LargeLogs.Topic,
        Partitions = _logs.Partitions,
        RecordBytes = 1000,
        BatchBytes = 16_384,
    });

    /// <param name="tool">The command of our CLI.</param>
    /// <param name="kafka">The command of Kafka's server.</param>
    public async Task<Figures> MeasureAsync(string[] tool, string[] kafka)
    {
        string[] server = [.. tool, "server", "--config", Config];
        await PrepareAsync(tool, server);
        var ours = await MeasureSideAsync("KRaftSharp", server, handsOver: true);
        var theirs = await MeasureSideAsync("Apache Kafka", [.. kafka, Config], handsOver: false);
        Directory.Delete(LogDirectory, recursive: true);
        Figures table = new(
            "large", $"{_logs.Partitions:N0} partitions, {_logs.Partitions * _logs.ClosedSegments:N0} closed segments",
            $"KRaftSharp{(tool is [_] ? ", native binary" : "")}, heap of {LargeNode.HeapMb} MB",
            "Apache Kafka, heap of 1 GB");
        foreach ((string row, Figure figure) in ours)
        {
            table.Add(row, [figure, theirs[row]]);
        }

        return table;
    }

    private LargeNode Run(string[] command) => new(command, LogDirectory + ".log");

    private async Task PrepareAsync(string[] tool, string[] server)
    {
        turns.Say("Large logs: writing the files");
        await File.WriteAllTextAsync(Config, $"""
            process.roles=broker,controller
            node.id=1
            controller.quorum.voters=1@127.0.0.1:{port + 1}
            controller.listener.names=CONTROLLER
            listeners=PLAINTEXT://127.0.0.1:{port},CONTROLLER://127.0.0.1:{port + 1}
            log.dirs={LogDirectory}
            kraftsharp.log.scan.interval.ms=0
            """);
        using LargeNode format = Run([.. tool, "storage", "format", "-t", $"{new Prng(1).NextUuid()}", "-c", Config]);
        await format.WaitAsync();
        using LargeNode node = Run(server);
        Topic.Create();
        _ends = new long[_logs.Partitions];
        await AwaitEndsAsync(node);
        await node.StopAsync();
        _ends = _logs.Write(LogDirectory);
    }

    /// <param name="handsOver">True to end with a clean stop, for the next side.</param>
    private async Task<OrderedDictionary<string, Figure>> MeasureSideAsync(string name, string[] server, bool handsOver)
    {
        // The measured start must find the files as this side leaves them.
        turns.Say($"Large logs: {name} takes the files over");
        using (LargeNode first = Run(server))
        {
            await AwaitEndsAsync(first);
            await first.StopAsync();
        }

        OrderedDictionary<string, Figure> rows = [];
        LinuxFiles.Evict(LogDirectory);
        using (LargeNode node = Run(server))
        {
            Add("Clean start, s", await AwaitEndsAsync(node));
            using LoadConnection connection = new(_address);
            LookUp(connection, [LargeLogs.Readable], 0); // A JVM reads its classes at their first use.
            LargeNode.Cost lookUp = node.CostOf(() => Seek(connection));
            Add("Look-up by time, KB for each partition: system calls", lookUp.CallBytes / 1e3);
            Add("Look-up by time, KB for each partition: disk", lookUp.DiskBytes / 1e3);
            Replays(node, connection, WarmReplays, isCold: false);
            LargeNode.Cost[] cold = Replays(node, connection, Turns.FewRounds, isCold: true);
            Add("Replay, bytes read for each byte: system calls", cold.Select(one => one.CallBytes));
            Add("Replay, bytes read for each byte: disk", cold.Select(one => one.DiskBytes));
            Add("Replay from the disk, CPU-s/GB", cold.Select(one => one.CpuSeconds * 1e9));
            await WriteAsync(connection);
            Add("Private memory after replays and writes, MB", node.PrivateMb);
            connection.Send(Topic.EncodeProduce(0)); // The kill meets a write.
        }

        LinuxFiles.Evict(LogDirectory);
        using LargeNode recovered = Run(server);
        Add($"Start after `kill -9`, with {_logs.HalfFull} half-full segments, s", await AwaitEndsAsync(recovered));
        Add("Read from the disk in that start, MB", recovered.Total().DiskBytes / 1e6);
        await (handsOver ? recovered.StopAsync() : Task.CompletedTask);
        return rows;

        void Add(string row, params IEnumerable<double> runs)
        {
            rows.Add(row, Figure.Of(runs));
            turns.Say($"{name}: {row}: {rows[row]}");
        }
    }

    /// <summary>Returns the seconds until each partition serves, and checks that none has lost a record.</summary>
    private async Task<double> AwaitEndsAsync(LargeNode node)
    {
        for (Stopwatch time = Stopwatch.StartNew(); !node.HasEnded && time.Elapsed.TotalMinutes < 10;)
        {
            try
            {
                using LoadConnection connection = new(_address);
                if (LookUp(connection, Enumerable.Range(0, _ends.Length), PeerMessages.Latest) is { } ends)
                {
                    return ends.Zip(_ends).All(pair => pair.First >= pair.Second)
                        ? time.Elapsed.TotalSeconds
                        : throw node.Failure("has lost records");
                }
            }
            catch (Exception error) when (error is SocketException or IOException)
            {
                // The node does not listen yet.
            }

            await Task.Delay(TimeSpan.FromMilliseconds(10) + (time.Elapsed / 50));
        }

        throw node.Failure("does not serve");
    }

    /// <summary>Returns null if a partition has an error.</summary>
    private static long[]? LookUp(LoadConnection connection, IEnumerable<int> partitions, long timeMs)
    {
        var found = PeerMessages.OffsetsOf(connection.Call<ListOffsetsResponse>(
            PeerMessages.ListOffsets(partitions.Select(partition => (LargeLogs.Topic, partition)), timeMs))).ToList();
        return found.TrueForAll(one => one.Error == ErrorCode.None)
            ? [.. found.OrderBy(one => one.Partition).Select(one => one.Offset)]
            : null;
    }

    private int Seek(LoadConnection connection) =>
        LookUp(connection, Enumerable.Range(0, LargeLogs.Readable), _logs.Sought.TimeMs) is { } found
        && found.All(offset => offset == _logs.Sought.Offset)
            ? found.Length
            : throw new InvalidDataException("a look-up by time has not found its record");

    private LargeNode.Cost[] Replays(LargeNode node, LoadConnection connection, int runs, bool isCold) =>
    [
        .. Enumerable.Range(0, runs).Select(run =>
        {
            int partition = run % LargeLogs.Readable;
            if (isCold)
            {
                LinuxFiles.Evict($"{LogDirectory}/{LargeLogs.Topic}-{partition}", $"{_logs.Replayed.Start:D20}.*");
            }

            return node.CostOf(() => Replay(connection, partition));
        }),
    ];

    private long Replay(LoadConnection connection, int partition)
    {
        long total = 0;
        for ((long offset, long end) = _logs.Replayed; offset < end;)
        {
            (offset, long bytes, _) = Topic.Fetch(connection, partition, offset, waitMs: 10_000);
            total += bytes > 0 ? bytes : throw new InvalidDataException($"a replay got no records at offset {offset}");
        }

        return total;
    }

    private async Task WriteAsync(LoadConnection connection)
    {
        Stopwatch time = Stopwatch.StartNew();
        for (int sent = 0; sent < _ends.Length || time.Elapsed.TotalSeconds < (isQuick ? 1 : 15); sent++)
        {
            if (sent * Topic.Batch.LongLength > time.Elapsed.TotalSeconds * WriteBytesPerSecond)
            {
                await Task.Delay(10);
            }

            connection.Send(Topic.EncodeProduce(sent % _ends.Length));
            connection.ReceiveAcknowledgement();
            _ends[sent % _ends.Length] += Topic.RecordsPerBatch;
        }
    }
}
