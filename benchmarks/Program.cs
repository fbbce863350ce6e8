using System.Globalization;
using BenchmarkDotNet.Running;
using KRaftSharp.Benchmarks;
using KRaftSharp.Benchmarks.Backup;
using KRaftSharp.Benchmarks.Balance;
using KRaftSharp.Benchmarks.Clients;
using KRaftSharp.Benchmarks.Cores;
using KRaftSharp.Benchmarks.Counts;
using KRaftSharp.Benchmarks.Greedy;
using KRaftSharp.Benchmarks.Http;
using KRaftSharp.Benchmarks.Idle;
using KRaftSharp.Benchmarks.Load;
using KRaftSharp.Benchmarks.Mirror;
using KRaftSharp.Benchmarks.Partitions;
using KRaftSharp.Benchmarks.Quorum;
using KRaftSharp.Benchmarks.Registry;
using KRaftSharp.Benchmarks.Report;
using KRaftSharp.Benchmarks.Tail;
using KRaftSharp.Benchmarks.Tiered;

// "load LOAD ...": the load generator, for scripts/bench.sh.
if (args is ["load", ..])
{
    return await LoadCommand.RunAsync(args[1..]);
}

// "loads": the same, for each line of the standard input.
if (args is ["loads"])
{
    return await LoadProcess.ServeAsync();
}

// "report OPTION VALUE...": the figures of docs/reference/benchmarks.md, for scripts/bench.sh report.
if (args is ["report", ..])
{
    return await new SpeedReport(args[1..].Chunk(2).ToLookup(pair => pair[0], pair => pair[1])).RunAsync();
}

// "acls SERVER": stores 10,000 ACLs and times a decision, for scripts/bench.sh acls.
if (args is ["acls", var aclServer])
{
    AclLoad.Run(aclServer);
    return 0;
}

// "backup TOOL [OPTION VALUE...]": a backup and a restore beside kcat, for scripts/bench.sh backup.
if (args is ["backup", _, ..])
{
    return await BackupBench.RunAsync(args[1..]);
}

// "balance TOOL [PART...] [OPTION VALUE...]": plans and throttled moves, for scripts/bench.sh balance.
if (args is ["balance", ..])
{
    return await BalanceBench.RunAsync(args[1..]);
}

// "silence SERVERS DATA ROUNDS SECONDS": stops nodes with SIGSTOP, for scripts/bench.sh silence.
if (args is ["silence", var servers, var data, var rounds, var seconds])
{
    await new SilenceLoad(servers, data).RunAsync(
        int.Parse(rounds, CultureInfo.InvariantCulture), int.Parse(seconds, CultureInfo.InvariantCulture));
    return 0;
}

// "partitions [N]": a controller with N partitions, without BenchmarkDotNet.
if (args is ["partitions", ..])
{
    const int Many = 100_000;
    await PartitionsBench.RunAsync(args.Length > 1 ? int.Parse(args[1], CultureInfo.InvariantCulture) : Many);
    return 0;
}

// "probe SERVERS ...": times of a running cluster with many partitions, for scripts/bench.sh scale.
if (args is ["probe", ..])
{
    return await ClusterProbe.RunAsync(args[1..]);
}

// "clients OPTION VALUE...": compares client libraries, for scripts/bench.sh client.
if (args is ["clients", ..])
{
    await new ClientComparison(args[1..].Chunk(2).ToLookup(pair => pair[0], pair => pair[1])).RunAsync();
    return 0;
}

// "worker ours|confluent": one library of that comparison.
if (args is ["worker", var library])
{
    await ClientWorker.RunAsync(
        load => library == "ours" ? new OwnProduceClient(load)
            : load.IsText ? new ConfluentProduceClient<string>(load, new string('x', load.Bytes))
            : new ConfluentProduceClient<byte[]>(load, Workload.Payload(load.Bytes)),
        load => library == "ours" ? new OwnConsumeClient(load)
            : load.IsText ? new ConfluentConsumeClient<string, string>(load)
            : new ConfluentConsumeClient<Confluent.Kafka.Ignore, byte[]>(load));
    return 0;
}

// "hosted-worker SERVERS": restarts and a backlog of a worker, for scripts/bench.sh client worker.
if (args is ["hosted-worker", var workerServers])
{
    await new HostedWorkerBench(workerServers).RunAsync();
    return 0;
}

// "queue-worker SERVERS": busy and idle queue workers, for scripts/bench.sh client queue.
if (args is ["queue-worker", var queueServers])
{
    await QueueBench.RunAsync(queueServers);
    return 0;
}

// "secure ...": clients with a properties file, for scripts/bench.sh secure and scripts/soak.sh secure.
if (args is ["secure", _, _, ..])
{
    return await SecureRun.RunAsync(args[1..]);
}

// "registry STEP URL COUNT": one step of scripts/bench.sh registry.
if (args is ["registry", ..])
{
    await RegistryBench.RunAsync(args[1..]);
    return 0;
}

// "mirror OPTION VALUE...": a mirror between two local clusters, for scripts/bench.sh mirror.
if (args is ["mirror", ..])
{
    await new MirrorBench(args[1..].Chunk(2).ToLookup(pair => pair[0], pair => pair[1])).RunAsync();
    return 0;
}

// "idle OPTION VALUE...": nodes without clients, for scripts/bench.sh idle.
if (args is ["idle", ..])
{
    await new IdleBench(args[1..].Chunk(2).ToLookup(pair => pair[0], pair => pair[1])).RunAsync();
    return 0;
}

// "cores OPTION VALUE...": the cores that a node can use, for scripts/bench.sh cores.
if (args is ["cores", ..])
{
    return await new CoresBench(args[1..].Chunk(2).ToLookup(pair => pair[0], pair => pair[1])).RunAsync();
}

// "counts OPTION VALUE...": the instructions of small operations, for scripts/bench.sh cost counts.
if (args is ["counts", ..])
{
    return await new CountsBench(args[1..].Chunk(2).ToLookup(pair => pair[0], pair => pair[1])).RunAsync();
}

// "tail OPTION VALUE...": the latency beside other work, for scripts/bench.sh tail.
if (args is ["tail", ..])
{
    return await new TailBench(args[1..].Chunk(2).ToLookup(pair => pair[0], pair => pair[1])).RunAsync();
}

// "quorum OPTION VALUE...": kills and commits on our Raft and on DotNext's, for scripts/bench.sh quorum.
if (args is ["quorum", ..])
{
    return await new EngineTrial(args[1..].Chunk(2).ToLookup(pair => pair[0], pair => pair[1])).RunAsync();
}

// "voter ENGINE ID DIRECTORY PORT...": one process of that trial.
if (args is ["voter", ..])
{
    await VoterProcess.ServeAsync(args[1..]);
    return 0;
}

// "growth": the steps of a log at two sizes, for scripts/bench.sh growth.
if (args is ["growth"])
{
    GrowthBench.Run();
    return 0;
}

// "floor MB KEPT-MB BATCH-KB": the send cost of the operating system alone.
if (args is ["floor", ..])
{
    return await LoopbackFloor.RunAsync(args[1..]);
}

// "greedy TOOL SECONDS [PATTERN...]": a producer's latency beside a greedy client, on a node capped at 1 GB.
if (args is ["greedy", ..])
{
    return await GreedyRun.RunAsync(args[1..]);
}

// "http TOOL SECONDS [PATTERN...]": a producer's latency beside the heaviest HTTP requests, for scripts/bench.sh http.
if (args is ["http", ..])
{
    return await HttpRun.RunAsync(args[1..]);
}

// "tiered TOOL [PART...] [OPTION VALUE...]": tiered storage, for scripts/bench.sh tiered.
if (args is ["tiered", ..])
{
    return await TieredBench.RunAsync(args[1..]);
}

BenchmarkSwitcher.FromAssembly(typeof(LoadCommand).Assembly).Run(args);
return 0;
