using System.Globalization;
using System.Text;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Producer;
using KRaftSharp.Testing;
using KRaftSharp.Tests.Interop.Cluster;

namespace KRaftSharp.Tests.Interop.Queues;

/// <summary>Three queue workers handle jobs, some longer than their lock, while an instance and then a node are killed.
/// Each job must be finished, and only an interrupted one may begin twice. Further jobs fail in an outage that has
/// both kills too, and are retried with the ACLs that the manual names.</summary>
/// <param name="otherRelease">The <see cref="InstanceProgram"/> with the client of another release, or null. Every
/// second instance runs that, and in a second outage all instances are rolled back to it.</param>
internal sealed class QueueRun(ThreeNodes nodes, KafkaAdmin admin, KafkaProducer producer, string? otherRelease)
{
    private const string Name = QueueInstance.Name;
    private const int Partitions = 6;
    private const int ShortJobs = 60;
    private const int FailingJobs = 600;
    private const int OutageMs = 40_000;
    private const int LockMs = 20_000;

    // A call that has ended this shortly before a kill can still have lost its acknowledgement.
    private const int AcknowledgementMs = 2000;

    private readonly List<MemberProcess> _instances = [];

    /// <param name="options">Pairs of a name and a value: <c>--kafka</c> with the class path of Apache Kafka,
    /// <c>--native</c> with our binary, and <c>--other</c> with the program of another release.</param>
    public static async Task RunAsync(string[] options)
    {
        Dictionary<string, string> given = options.Chunk(2).ToDictionary(pair => pair[0], pair => pair[1]);
        await using Nodes nodes = new()
        {
            KafkaJars = given.GetValueOrDefault("--kafka"),
            NativeBinary = given.GetValueOrDefault("--native"),
        };
        await nodes.InitializeAsync();
        await using KafkaAdmin admin = KafkaAdmin.Create(new() { BootstrapServers = nodes.Bootstrap });
        await using KafkaProducer producer = KafkaProducer.Create(new() { BootstrapServers = nodes.Bootstrap });
        await admin.Configs.AlterAsync(
            ConfigResource.Group(Name), [ConfigChange.Set("share.auto.offset.reset", "earliest")]);
        await admin.Topics.CreateAsync(new NewTopic(Name) { Partitions = Partitions });
        await AllowRetriesAsync(admin);
        QueueRun run = new(nodes, admin, producer, given.GetValueOrDefault("--other"));
        try
        {
            run.AddInstances(3);
            await run.RoundAsync("no fault", () => Task.FromResult<Predicate<Call>>(_ => false));
            await run.RoundAsync("a killed instance", run.KillInstanceAsync);
            await run.RoundAsync("a killed node", run.KillNodeAsync);
            await run.OutageAsync("an outage with kills", run.KillInOutageAsync);
            if (given.ContainsKey("--other"))
            {
                await run.OutageAsync("an outage with a rollback", run.RollBackAsync);
            }
        }
        finally
        {
            run._instances.ForEach(instance => instance.Dispose());
        }
    }

    private static long Number(string text) => long.Parse(text, CultureInfo.InvariantCulture);

    // Everyone may use a resource without ACLs. So these ACLs limit what the workers may do with the retries.
    private static async Task AllowRetriesAsync(KafkaAdmin admin)
    {
        const string User = "User:ANONYMOUS";
        AclBinding topics = new(AclResourceType.Topic, $"{Name}.{Name}.", User, AclOperation.Create)
        {
            PatternType = AclPatternType.Prefixed,
        };
        var created = await admin.Acls.CreateAsync(
        [
            topics, topics with { Operation = AclOperation.Read }, topics with { Operation = AclOperation.Write },
            new(AclResourceType.Group, $"{Name}.retries", User, AclOperation.Read),
        ]);
        Assert.All(created.Values, result => result.ThrowIfFailed());
    }

    private void AddInstances(int count, bool areRolledBack = false)
    {
        for (int i = 0; i < count; i++)
        {
            bool isOther = otherRelease is not null && (areRolledBack || _instances.Count % 2 == 1);
            string program = isOther ? otherRelease! : typeof(QueueRun).Assembly.Location;
            string[] arguments = [program, "instance", Name, nodes.Bootstrap];
            _instances.Add(new("dotnet", arguments, new Dictionary<string, string>()));
        }
    }

    /// <param name="inject">Causes the fault, and returns which calls it can have interrupted.</param>
    private async Task RoundAsync(string title, Func<Task<Predicate<Call>>> inject)
    {
        long beganMs = Environment.TickCount64;
        await SendAsync(Partitions, durationMs: LockMs * 5 / 4);
        await SendAsync(ShortJobs, durationMs: 500);
        await Wait.UntilAsync(() => CallsSince(beganMs).Count(call => call.EndMs is not null) >= ShortJobs / 3);
        long faultMs = Environment.TickCount64;
        Predicate<Call> isHit = await inject();
        await UntilFinishedAsync();

        Call[][] jobs =
            [.. CallsSince(beganMs).GroupBy(call => (call.Partition, call.Offset), (_, all) => all.ToArray())];
        Call[] repeated = [.. jobs.SelectMany(calls => calls[..^1])];
        Assert.Equal(Partitions + ShortJobs, jobs.Count(calls => calls.Any(call => call.EndMs is not null)));
        Assert.All(repeated, call => Assert.True(
            isHit(call) && call.BeginMs < faultMs + AcknowledgementMs && !(call.EndMs < faultMs - AcknowledgementMs),
            $"{title} at {faultMs} has not interrupted this call, but it was repeated"));
        Console.WriteLine($"{title}: {jobs.Length} jobs are handled, {repeated.Length} interrupted ones twice");
    }

    private async Task OutageAsync(string title, Func<Task> disturb)
    {
        await Task.WhenAll(Enumerable.Range(1, LocalNodes.Count).Select(nodes.StartAsync));

        // A kill can repeat the last jobs of the previous round, and those must not count for this one.
        HashSet<(long, long)> earlier = [.. CallsSince(0).Select(call => (call.Partition, call.Offset))];
        long beganMs = Environment.TickCount64;
        await SendAsync(FailingJobs, durationMs: -(beganMs + OutageMs));
        await Wait.UntilAsync(() => CallsSince(beganMs).Count() >= FailingJobs / 2);
        await disturb();
        await Task.Delay(OutageMs); // also for the session of the killed instance in the group of the retries

        await Wait.UntilAsync(() => Handled() == FailingJobs, () => $"{Handled()} jobs are handled");
        Console.WriteLine($"{title}: {Handled()} jobs are handled in {CallsSince(beganMs).Count()} calls");

        int Handled() => CallsSince(beganMs).Where(call => call.EndMs is not null)
            .Select(call => (call.Partition, call.Offset)).Except(earlier).Count();
    }

    private async Task KillInOutageAsync()
    {
        _instances[^1].Kill();
        AddInstances(1);
        await nodes.KillAsync(1);
        await nodes.StartAsync(1);
    }

    // The kills leave the crash counts in the commits, which the other release may not know.
    private Task RollBackAsync()
    {
        _instances.ForEach(instance => instance.Kill());
        AddInstances(3, areRolledBack: true);
        return Task.CompletedTask;
    }

    private Task<Predicate<Call>> KillInstanceAsync()
    {
        int victim = CallsSince(0).First(call => call.EndMs is null).Instance;
        _instances[victim].Kill();
        AddInstances(1);
        return Task.FromResult<Predicate<Call>>(call => call.Instance == victim);
    }

    // A leader keeps the locks of its partitions only in memory.
    private async Task<Predicate<Call>> KillNodeAsync()
    {
        int[] leaders = [.. (await admin.Topics.DescribeAsync(Name)).Partitions.Select(one => one.LeaderId)];
        await nodes.KillAsync(leaders[0]);
        return call => leaders[call.Partition] == leaders[0];
    }

    private async Task SendAsync(int count, long durationMs)
    {
        byte[] value = Encoding.UTF8.GetBytes($"{durationMs}");
        await Task.WhenAll(Enumerable.Range(0, count).Select(
            job => producer.SendAsync(new() { Topic = Name, Partition = job % Partitions, Value = value }).AsTask()));
    }

    private async Task UntilFinishedAsync()
    {
        await Task.Delay(LockMs);
        await Wait.UntilAsync(
            async () =>
            {
                await Task.Delay(1000);
                return (await admin.ShareGroups.ListOffsetsAsync(Name)).Values
                    .Count(offset => offset.IsOk && offset.Value.Lag == 0) == Partitions;
            },
            () => string.Join('\n', _instances));
    }

    private IEnumerable<Call> CallsSince(long sinceMs) =>
        from instance in _instances.Index()
        from line in instance.Item.Records.Keys.Select(key => key.Partition).Distinct()
        let numbers = Array.ConvertAll(line.Split(' '), Number)
        let end = instance.Item.Records.GetValueOrDefault((line, "end"))
        where numbers[2] >= sinceMs
        orderby numbers[2]
        select new Call(instance.Index, numbers[0], numbers[1], numbers[2], end is null ? null : Number(end));

    private sealed record Call(int Instance, long Partition, long Offset, long BeginMs, long? EndMs);

    private sealed class Nodes : ThreeNodes
    {
        // Only a super user can reach a controller that has not loaded the ACLs yet, and the workers must not be one.
        private const string Login = "org.apache.kafka.common.security.plain.PlainLoginModule required "
            + "username=\"node\" password=\"secret\" user_node=\"secret\";";

        protected override string Configs => Patience + $"""
            group.share.record.lock.duration.ms={LockMs}
            share.coordinator.state.topic.num.partitions=3
            authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
            allow.everyone.if.no.acl.found=true
            super.users=User:node
            listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:SASL_PLAINTEXT
            sasl.mechanism.controller.protocol=PLAIN
            listener.name.controller.sasl.enabled.mechanisms=PLAIN
            listener.name.controller.plain.sasl.jaas.config={Login}
            offsets.topic.num.partitions=1
            log.cleaner.dedupe.buffer.size=2000000
            auto.leader.rebalance.enable=false
            """;
    }
}
