using System.Diagnostics;
using System.Globalization;
using System.Text.Json.Nodes;
using KRaftSharp.Client;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Benchmarks.Load;

/// <summary>Measures the time without service when a node is killed, frozen or started.</summary>
internal sealed class OutageLoad(LoadOptions options)
{
    private readonly LoadMeter _meter = new(options with { Pids = [] });
    private readonly string _control = options.Control ?? throw new ArgumentException("--control is missing");
    private int _topics;

    public Task<JsonObject> FailoverAsync() => RepeatAsync(() =>
    {
        // A leader that is also the controller needs an election first. By chance, the figure would mix both cases.
        LoadTopic topic = Enumerable.InfiniteSequence(0, 1).Select(_ => CreateTopic(replicas: 3))
            .First(one => one.WaitForLeaders()[0].Leader != FindController(one));
        Interrupt("leader", ("kill", "start"), topic.WaitForLeaders()[0].Leader, topic, topic.ProduceOnce);
        Interrupt("controller", ("kill", "start"), FindController(topic), topic, () => CreateTopic(replicas: 1));
    });

    /// <summary>Freezes a leader. Like a machine without power, it closes no connections.</summary>
    public Task<JsonObject> SilenceAsync() => RepeatAsync(() =>
    {
        LoadOptions own = NextTopic(replicas: 3);
        LoadTopic topic = new LoadTopic(own).Create();
        LoadTopic.Partition partition = topic.WaitForLeaders()[0];
        string[] others = [.. own.Servers.Where(server => BrokerAddress.Parse(server) != partition.Address)];
        topic = new LoadTopic(own with { Servers = others });
        topic.ProduceOnce();
        Interrupt("leader", ("pause", "resume"), partition.Leader, topic, () => Write(topic, partition));
    });

    /// <summary>Times node 1 from the start of its process to the first record of a new topic.</summary>
    public Task<JsonObject> RestartAsync() => RepeatAsync(() =>
    {
        string pidFile = options.PidFile ?? throw new ArgumentException("--pid-file is missing");
        CreateTopic(replicas: 1).ProduceOnce(); // compiles this path before it is timed
        Finish(Control("stop", 1));
        Process start = Control("start", 1);
        CreateTopic(replicas: 1).ProduceOnce();
        DateTime served = DateTime.UtcNow;
        Finish(start);
        using Process node = Process.GetProcessById(int.Parse(File.ReadAllText(pidFile), CultureInfo.InvariantCulture));
        _meter.Record("start", served - node.StartTime.ToUniversalTime());
    });

    // Asks a frozen leader only once. Further connections would fill its backlog, and then hang for minutes.
    private static void Write(LoadTopic topic, LoadTopic.Partition old)
    {
        bool wasAsked = false;
        LoadTopic.Retry(() =>
        {
            LoadTopic.Partition now = topic.Describe()[0];
            if (now.Leader == old.Leader && wasAsked)
            {
                Thread.Sleep(20);
                throw new IOException($"node {old.Leader} does not respond, and still leads");
            }

            wasAsked = true;
            return topic.ProduceTo(now.Address, timeoutMs: 800);
        });
    }

    private static int FindController(LoadTopic topic) => LoadTopic.Retry(() =>
        topic.CallAnyBroker<DescribeQuorumResponse>(new DescribeQuorumRequest
        {
            Topics = [new() { TopicName = "__cluster_metadata", Partitions = [new()] }],
        }).Topics is [{ Partitions: [{ ErrorCode: 0, LeaderId: >= 0 and var leader }] }]
            ? leader
            : throw new IOException("the quorum has no leader"));

    // The control program would start a .NET process, which takes the cores just when the other nodes need them.
    private static Process Kill(string pidFile) =>
        Process.Start("sh", ["-c", "kill -9 $0", File.ReadAllText(pidFile).Trim()]);

    private static void Finish(Process command)
    {
        using (command)
        {
            command.WaitForExit();
            if (command.ExitCode != 0)
            {
                throw new IOException($"the command of --control exited with {command.ExitCode}");
            }
        }
    }

    private Task<JsonObject> RepeatAsync(Action round) =>
        _meter.RunAsync([() => Enumerable.Range(0, options.Rounds).ToList().ForEach(_ => round())]);

    /// <summary>Records the longest gap between two successes around the fault, then restores the node.</summary>
    private void Interrupt(
        string series, (string Begin, string End) verbs, int node, LoadTopic replicated, Action operation)
    {
        operation();
        Process fault = verbs.Begin == "kill" && options.PidFile is { } first
            ? Kill(Path.Combine(Path.GetDirectoryName(first)!, $"{node}.pid"))
            : Control(verbs.Begin, node);
        TimeSpan longest = TimeSpan.Zero;
        for (bool isDead = false; !isDead;)
        {
            TimeSpan since = _meter.Now;
            isDead = fault.HasExited;
            Thread.Sleep(2);
            operation();
            longest = TimeSpan.FromTicks(Math.Max(longest.Ticks, (_meter.Now - since).Ticks));
        }

        Finish(fault);
        _meter.Record(series, longest);
        Finish(Control(verbs.End, node));
        LoadTopic.Retry(() => replicated.Describe()[0].InSync == 3
            ? node
            : throw new IOException($"node {node} is not in sync"));
    }

    private LoadTopic CreateTopic(short replicas) => new LoadTopic(NextTopic(replicas)).Create();

    private LoadOptions NextTopic(short replicas) =>
        options with { Topic = $"{options.Topic}-{_topics++}", Partitions = 1, Replicas = replicas, Acks = -1 };

    private Process Control(string verb, int node) => Process.Start(_control, [verb, $"{node}"]);
}
