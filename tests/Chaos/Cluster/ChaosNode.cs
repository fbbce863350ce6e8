using System.Diagnostics;

namespace KRaftSharp.Chaos.Cluster;

/// <summary>One node of the cluster: a process with a disk of its own.</summary>
internal sealed class ChaosNode(int id, INodeNetwork place, ChaosOptions options)
{
    /// <summary>Retention and the cleaner run all the time, also on the log of the transaction coordinator.</summary>
    private static readonly string[] ThreadsConfigs =
    [
        "log.retention.check.interval.ms=20", "log.cleaner.backoff.ms=100", "log.segment.delete.delay.ms=0",
        "transaction.state.log.segment.bytes=1048576",
        "leader.imbalance.check.interval.seconds=5", "replica.high.watermark.checkpoint.interval.ms=500",
    ];

    private Process? _process;
    private bool _isAskedToEnd;
    private int _starts;

    public int Id => id;

    public bool IsRunning => _process is { HasExited: false };

    public int? ProcessId => _process is { HasExited: false } process ? process.Id : null;

    /// <summary>Describes each earlier process of this node that ended without a kill or a stop.</summary>
    public List<string> UnaskedExits { get; } = [];

    public string Address => $"{place.AddressOf(id)}:{place.BrokerPortOf(id)}";

    public string AdminUrl => $"http://{place.AddressOf(id)}:{place.AdminPortOf(id)}";

    public NodeDisk Disk => field ??= new NodeDisk(Directory, options.UsesBtrfs);

    public string LogFile => Path.Combine(options.Report, $"node-{id}.log");

    public string LogDirectory => Path.Combine(Directory, "log");

    private string[] NextTool => options.OldTool is { } old && _starts % 2 == 0 ? old : options.Tool;

    private string Directory => Path.Combine(options.Data, $"{id}");

    private string ConfigFile => Path.Combine(options.Data, $"{id}.properties");

    /// <summary>Tiered storage, and short intervals, so that scans meet the cleaner, retention and faults.</summary>
    private string[] DamageConfigs =>
    [
        "kraftsharp.log.scan.interval.ms=10000", "log.cleaner.backoff.ms=1000", "log.retention.check.interval.ms=1000",
        "remote.log.storage.system.enable=true", $"kraftsharp.remote.storage.url=file://{options.Data}/tier",
        "remote.log.manager.task.interval.ms=1000", "rlmm.config.remote.log.metadata.topic.num.partitions=2",
    ];

    private string[] ChaosConfigs =>
    [
        "default.replication.factor=3", "offsets.topic.replication.factor=3",
        "transaction.state.log.replication.factor=3", "min.insync.replicas=2", "log.segment.bytes=16777216",
        "log.index.size.max.bytes=262144", "offsets.topic.num.partitions=4", "transaction.state.log.num.partitions=3",
        .. options.DamagesFiles ? DamageConfigs : [],
        .. options.StopsThreads ? ThreadsConfigs : [],
    ];

    private string[] TlsConfigs =>
    [
        "listener.security.protocol.map=SSL:SSL,CONTROLLER:SSL", "inter.broker.listener.name=SSL",
        "ssl.keystore.type=PEM", $"ssl.keystore.location={options.Certificates}/node.pem",
        "ssl.truststore.type=PEM", $"ssl.truststore.location={options.Certificates}/ca.pem",
    ];

    public string FolderOf(string partition) => Path.Combine(LogDirectory, partition);

    /// <summary>Writes its files and formats its disk.</summary>
    /// <param name="token">The token of the admin endpoint.</param>
    public void Prepare(int count, string clusterId, string token)
    {
        if (options.IsEnduring)
        {
            Disk.MountOnRealDisk();
        }
        else if (!options.StopsThreads)
        {
            Disk.Mount();
        }

        string voters = string.Join(',', Enumerable.Range(1, count).Select(
            voter => $"{voter}@{place.AddressOf(voter)}:{place.ControllerPortOf(voter)}"));
        string host = place.AddressOf(id);
        string asVoter = id <= count ? $",CONTROLLER://{host}:{place.ControllerPortOf(id)}" : "";
        File.WriteAllLines(ConfigFile,
        [
            id <= count ? "process.roles=broker,controller" : "process.roles=broker",
            $"node.id={id}",
            $"controller.quorum.voters={voters}",
            $"listeners={(options.IsEnduring ? "SSL" : "PLAINTEXT")}://{host}:{place.BrokerPortOf(id)}{asVoter}",
            "controller.listener.names=CONTROLLER",
            $"log.dirs={LogDirectory}",
            $"kraftsharp.admin.listeners={AdminUrl}",
            $"kraftsharp.admin.tokens=reader:{token}",
            .. options.IsEnduring ? TlsConfigs : ChaosConfigs,
        ]);
        Shell.Do([.. NextTool, "storage", "format", "--cluster-id", clusterId, "--config", ConfigFile]);
    }

    /// <param name="clockAheadSeconds">The offset of its monotonic clock, set with a time namespace.</param>
    public void Start(long clockAheadSeconds = 0)
    {
        if (_process is { HasExited: true } && !_isAskedToEnd)
        {
            UnaskedExits.Add($"node {id} ended by itself with exit code {_process.ExitCode}: see {LogFile}");
        }

        _isAskedToEnd = false;
        string[] clock = clockAheadSeconds == 0 ? []
            : ["unshare", "--time", "--monotonic", $"{clockAheadSeconds}", "--boottime", $"{clockAheadSeconds}", "--"];
        string[] command = [.. place.PrefixOf(id), .. clock, .. NextTool, "server", "--config", ConfigFile];
        File.AppendAllLines(LogFile, [$"starting {string.Join(' ', NextTool)}"]);
        _starts++;
        _process = Shell.Start(LogFile, command);
    }

    public void Kill() => Signal("KILL");

    public void Pause() => Signal("STOP");

    public void Continue() => Signal("CONT");

    /// <summary>Stops the node gracefully. Returns false on timeout.</summary>
    public bool Stop(TimeSpan limit)
    {
        Signal("TERM");
        return _process is null || _process.WaitForExit(limit);
    }

    /// <summary>Cuts the newest non-empty segment in half. The node must be stopped.</summary>
    public long CutLog(string partition)
    {
        FileInfo[] segments =
        [
            .. new DirectoryInfo(FolderOf(partition)).GetFiles("*.log")
                .OrderBy(file => file.Name, StringComparer.Ordinal),
        ];
        int newest = Array.FindLastIndex(segments, file => file.Length > 0);
        Array.ForEach(segments[(newest + 1)..], file => file.Delete());
        using FileStream log = segments[newest].Open(FileMode.Open);
        long kept = log.Length / 2;
        long lost = log.Length - kept;
        log.SetLength(kept);
        return lost;
    }

    public void Remove()
    {
        Disk.Thaw(); // a process that waits for a frozen disk cannot be killed
        if (IsRunning)
        {
            Continue();
            Kill();
            _process!.WaitForExit();
        }

        Disk.Unmount();
    }

    private void Signal(string name)
    {
        if (IsRunning)
        {
            _isAskedToEnd |= name is "KILL" or "TERM";
            Shell.Try("kill", $"-{name}", $"{_process!.Id}");
            if (name == "KILL")
            {
                _process.WaitForExit();
            }
        }
    }
}
