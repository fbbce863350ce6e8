using System.CommandLine;
using KRaftSharp.Cli.Activity;
using KRaftSharp.Cli.Backups;
using KRaftSharp.Cli.Balance;
using KRaftSharp.Cli.Cluster;
using KRaftSharp.Cli.Configs;
using KRaftSharp.Cli.DeadLetters;
using KRaftSharp.Cli.Dev;
using KRaftSharp.Cli.Dump;
using KRaftSharp.Cli.Groups;
using KRaftSharp.Cli.Manifests;
using KRaftSharp.Cli.Mirrors;
using KRaftSharp.Cli.Partitions;
using KRaftSharp.Cli.Perf;
using KRaftSharp.Cli.Records.Consume;
using KRaftSharp.Cli.Records.Produce;
using KRaftSharp.Cli.Search;
using KRaftSharp.Cli.Security;
using KRaftSharp.Cli.Server;
using KRaftSharp.Cli.Subjects;
using KRaftSharp.Cli.Support;
using KRaftSharp.Cli.Topics;
using KRaftSharp.Cli.Transactions;

namespace KRaftSharp.Cli;

/// <summary>Builds the command tree.</summary>
internal static class Tool
{
    /// <summary>Builds only the server command, which shortens the start of a node.</summary>
    public static RootCommand CreateServerRoot() => [ServerCommand.Create()];

    /// <param name="environment">Reads the variables that name a cluster or the user's home. Default: none is set.
    /// </param>
    public static RootCommand CreateRoot(Func<string, string?>? environment = null)
    {
        ClusterOptions options = new(environment ?? (static _ => null));
        RootCommand root = new("Kafka without ZooKeeper and without the JVM: the server and its CLI. "
            + "Kafka's commands work too, for example 'kraftsharp kafka-topics --help'.")
        {
            ServerCommand.Create(),
            DevCommand.Create(),
            Storage(options),
            Topics(options),
            ConfigsCommand.Create(options),
            ApplyCommand.Create(options),
            ExportCommand.Create(options),
            ProduceCommand.Create(options),
            ConsumeCommand.Create(options),
            SearchCommand.Create(options),
            GroupsCommand.Create(options),
            EventsCommand.Create(options),
            ClientsCommand.Create(options),
            SupportBundleCommand.Create(options),
            SchemasCommand.Create(options),
            DeadLettersCommand.Create(options),
            BackupCommand.Create(options),
            RestoreCommand.Create(options),
            TierCommand.Create(options),
            PartitionsCommand.Create(options),
            MirrorCommands.Create(options),
            BalanceCommand.Create(options),
            ClusterCommand.Create(options),
            QuorumCommand.Create(options),
            FeaturesCommand.Create(options),
            UsersCommand.Create(options),
            AclsCommand.Create(options),
            QuotasCommand.Create(options),
            TokensCommand.Create(options),
            CertificatesCommand.Create(),
            Transactions(options),
            Perf(options),
            DumpCommand.Create(options),
            ProfilesCommand.Create(options),
            CompletionCommand.Create(),
            ApisCommand.Create(options),
        };
        HelpCommands.AddTo(root);
        DryRun.AddToPlans(root);
        return root;
    }

    private static Command Storage(ClusterOptions options) => new(
        "storage", "Format, inspect and repair a node's directories")
    {
        StorageFormatCommand.Create(),
        StorageInfoCommand.Create(),
        StorageTestDiskCommand.Create(options),
        StorageStraysCommand.Create(),
        StorageForgetCommand.Create(),
        StorageRecoverQuorumCommand.Create(),
        StorageLeaveHistoryCommand.Create(),
        StorageRandomUuidCommand.Create(),
    };

    private static Command Topics(ClusterOptions options) =>
        options.AddTo(new("topics", "Create, list, describe, alter and delete topics, and their records")
        {
            TopicsCreateCommand.Create(options),
            TopicsListCommand.Create(options),
            TopicsDescribeCommand.Create(options),
            TopicsAlterCommand.Create(options),
            TopicsDeleteCommand.Create(options),
            DeleteRecordsCommand.Create(options),
        });

    private static Command Transactions(ClusterOptions options) =>
        options.AddTo(new("transactions", "Inspect transactions and producers, and abort transactions")
        {
            TransactionsListCommand.Create(options),
            TransactionsDescribeCommand.Create(options),
            ProducersCommand.Create(options),
            FindHangingCommand.Create(options),
            AbortCommand.Create(options),
            FenceCommand.Create(options),
        });

    private static Command Perf(ClusterOptions options) =>
        options.AddTo(new("perf", "Measure throughput, latency and client CPU time per record")
        {
            PerfProduceCommand.Create(options),
            PerfConsumeCommand.Create(options),
            PerfEndToEndCommand.Create(options),
        });
}
