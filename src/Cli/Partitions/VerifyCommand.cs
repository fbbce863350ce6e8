using System.CommandLine;
using System.Diagnostics;
using System.Security.Cryptography;
using KRaftSharp.Cli.Output;
using KRaftSharp.Cli.Topics;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Metadata;
using KRaftSharp.Log.Integrity;
using KRaftSharp.Operations;

namespace KRaftSharp.Cli.Partitions;

/// <summary><c>partitions verify</c>: lets the brokers check the files of all replicas now, and compare them.
/// </summary>
internal sealed class VerifyCommand(ClusterOptions options)
{
    private static readonly TimeSpan ProgressInterval = TimeSpan.FromMilliseconds(100);

    private readonly PartitionsArgument _partitions = new(options, "all, with the internal topics");

    private readonly Option<string?> _throttle = new("--throttle")
    {
        Description = "Bytes per second that each broker reads, such as 20MB (default: no limit)",
        HelpName = "rate",
    };

    public static Command Create(ClusterOptions options)
    {
        VerifyCommand verify = new(options);
        Command command = new("verify", "Check and compare all replicas. Exits with 1 if one is corrupt or left out")
        {
            verify._partitions, verify._throttle,
        };
        return command.Run(options, verify.RunAsync);
    }

    private async Task<int> RunAsync(ToolContext context, CancellationToken cancellation)
    {
        double rate = context.Value(_throttle) is { } text ? UnitOption.ParseThrottle(text) : double.MaxValue;
        await using KafkaAdmin admin = context.Admin();
        BrokerVerification[] brokers = await PlanAsync(context, admin, cancellation);
        Task all = Task.WhenAll(brokers.Select(one => AskAsync(context, one, rate, cancellation)));
        using (ProgressLine line = new(context.Configuration) { PrintLine = context.Warn })
        {
            while (await Task.WhenAny(all, Task.Delay(ProgressInterval, CancellationToken.None)) != all)
            {
                long done = brokers.Sum(one => one.Progress.DoneBytes);
                long total = brokers.Sum(one => Math.Max(one.Progress.DoneBytes, one.Progress.TotalBytes));
                line.Update(done, total, $"checked {Amounts.Bytes(done)} of {Amounts.Bytes(total)}");
            }
        }

        await all;
        Finding[] findings = Merge(brokers);
        Show(context.Screen, findings);
        bool isTiered = await NoteRemoteAsync(context, brokers, cancellation);
        return Conclude(context, brokers, findings, isTiered ? "local records" : "records");
    }

    /// <summary>Names the records in the remote store, which no broker has read. Returns true if there are any.
    /// </summary>
    private static async Task<bool> NoteRemoteAsync(
        ToolContext context, BrokerVerification[] brokers, CancellationToken cancellation)
    {
        await using KafkaAdmin admin = context.SideAdmin(context.DetailTimeout);
        var tiers = await new StoredRecords(admin, cancellation).ListTiersAsync(topic: null);
        long[] sizes =
        [
            .. brokers.SelectMany(one => one.Partitions).Distinct()
                .Select(partition => tiers.GetValueOrDefault(partition)?.RemoteBytes ?? 0).Where(bytes => bytes > 0),
        ];
        if (sizes.Length > 0)
        {
            context.Warn($"not checked: {Amounts.Bytes(sizes.Sum())} of {Amounts.Of(sizes.Length, "partition")} in "
                + "the object store; 'kraftsharp cluster health' shows the segments that the brokers miss there");
        }

        return sizes.Length > 0;
    }

    private async Task<BrokerVerification[]> PlanAsync(
        ToolContext context, KafkaAdmin admin, CancellationToken cancellation)
    {
        HashSet<TopicPartition> named = [.. await _partitions.FindAsync(context, admin, cancellation)];
        IReadOnlyList<TopicView> topics = named.Count == 0
            ? await admin.Topics.ListAsync(includeInternal: true, cancellation)
            : await TopicLookup.FindAsync(admin, [.. named.Select(one => one.Topic).Distinct()], cancellation);
        return
        [
            .. from topic in topics
               from partition in topic.Partitions
               let name = new TopicPartition(topic.Name, partition.Index)
               where named.Count == 0 || named.Contains(name)
               from broker in partition.Replicas
               group name by broker into replicas
               select new BrokerVerification(replicas.Key, [.. replicas]),
        ];
    }

    private static async Task AskAsync(
        ToolContext context, BrokerVerification broker, double bytesPerSecond, CancellationToken cancellation)
    {
        // Each broker gets an admin client of its own, because a client that has waited in vain for one broker no
        // longer waits for the others.
        await using KafkaAdmin admin = context.Admin(warns: false);
        long startedAt = Stopwatch.GetTimestamp();
        await broker.RunAsync(BitConverter.ToInt64(RandomNumberGenerator.GetBytes(sizeof(long))), async request =>
        {
            while (broker.Progress.DoneBytes / bytesPerSecond > Stopwatch.GetElapsedTime(startedAt).TotalSeconds)
            {
                await Task.Delay(ProgressInterval, cancellation);
            }

            return await admin.Logs.VerifyAsync(broker.Broker, request, cancellation);
        });
    }

    /// <summary>
    /// Merges the findings of all brokers, and sets the broker of each. If a replica is corrupt or was not verified,
    /// the finding that it was not compared is left out.
    /// </summary>
    private static Finding[] Merge(BrokerVerification[] brokers) =>
    [
        .. from broker in brokers
           from finding in broker.Findings
           group finding with { Broker = finding.Broker ?? broker.Broker }
               by (finding.Partition, Broker: finding.Broker ?? broker.Broker) into replica
           let hasOther = replica.Any(one => one.Kind is FindingKind.Damaged or FindingKind.Unverified)
           orderby replica.Key
           from finding in replica.Distinct()
           where !hasOther || finding.Kind != FindingKind.Uncompared
           select finding,
    ];

    private static void Show(Screen screen, Finding[] findings)
    {
        Report report = new Report("topic", "partition", "node", "state", "description").AddRange(
            from finding in findings
            select new Cell[]
            {
                finding.Partition.Topic, finding.Partition.Partition, finding.Broker!.Value, StateOf(finding.Kind),
                finding.Description,
            });
        if (report.Rows.Count > 0 || screen.IsJson || screen.IsTsv)
        {
            screen.Show(report);
        }
    }

    private static Cell StateOf(FindingKind kind) => kind switch
    {
        FindingKind.Damaged => ((Cell)"damaged").As(Tone.Bad),
        FindingKind.Rebuilt => ((Cell)"rebuilt").As(Tone.Warning),
        FindingKind.Uncompared => ((Cell)"uncompared").As(Tone.Warning),
        _ => ((Cell)"unverified").As(Tone.Bad),
    };

    private static int Conclude(ToolContext context, BrokerVerification[] brokers, Finding[] findings, string what)
    {
        string replicas = Amounts.Of(brokers.Sum(one => one.ReplicaCount), "replica");
        (int damaged, int unverified) = (Count(FindingKind.Damaged), Count(FindingKind.Unverified));
        int uncompared = Count(FindingKind.Uncompared);
        if (damaged + unverified + uncompared > 0)
        {
            throw new ToolException(
                $"of {replicas}: {damaged} corrupt, {unverified} not verified"
                + (uncompared > 0 ? $", {uncompared} not compared" : ""),
                damaged > 0
                    ? "a replica is repaired if an intact one exists; follow it with 'kraftsharp cluster health'"
                    : "remove the cause that the list names, and run the command again");
        }

        // Cap the bytes at the total, because the comparison of replicas reads some records a second time.
        long bytes = brokers.Sum(one => Math.Min(one.Progress.DoneBytes, one.Progress.TotalBytes));
        context.Warn($"verified {replicas} ({Amounts.Bytes(bytes)}): "
            + (brokers.Length > 0 ? $"all {what} are intact" : "there is no topic that you may describe"));
        return 0;

        int Count(FindingKind kind) =>
            findings.Where(one => one.Kind == kind).DistinctBy(one => (one.Partition, one.Broker)).Count();
    }
}
