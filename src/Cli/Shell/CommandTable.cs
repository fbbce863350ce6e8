namespace KRaftSharp.Cli;

/// <summary>The groups and examples of the commands in the help, and the commands that only read.</summary>
internal static class CommandTable
{
    private const string Program = "kraftsharp ";
    private const int MaxExamplesOfGroup = 4;

    private static readonly string[] FirstSteps =
    [
        "kraftsharp dev up",
        "kraftsharp topics create orders",
        "echo tea | kraftsharp produce orders",
        "kraftsharp consume orders --from-beginning --until-end",
        "kraftsharp help topics create",
    ];

    public static IReadOnlyList<(string Title, string[] Commands)> Groups { get; } =
    [
        ("Run", ["dev", "server"]),
        ("Topics and records",
            ["topics", "produce", "consume", "search", "groups", "schemas", "dead-letters", "transactions"]),
        ("Settings", ["configs", "apply", "export", "features"]),
        ("Watch", ["cluster", "events", "clients", "perf", "support-bundle"]),
        ("Brokers and disks", ["balance", "partitions", "quorum", "storage", "dump"]),
        ("Copies", ["backup", "restore", "mirror", "tier"]),
        ("Security", ["users", "acls", "quotas", "tokens", "certificates"]),
        ("This CLI", ["profiles", "completion", "help", "version"]),
    ];

    /// <summary>
    /// The example command lines of the help. Each is shown for the command that follows <c>kraftsharp</c> in it, and
    /// fits into 80 columns.
    /// </summary>
    public static IReadOnlyList<string> Examples { get; } =
    [
        "kraftsharp dev up",
        "kraftsharp dev up --nodes 1 --secure",
        "kraftsharp dev kill 2",
        "kraftsharp dev start 2",
        "kraftsharp dev down",
        "kraftsharp dev fault refuse-writes --topic receipts --times 2",
        "kraftsharp dev fault hold-commits --group billing",
        "kraftsharp dev fault wait 1",
        "kraftsharp dev cut 3",
        "kraftsharp dev cut --client shop",
        "kraftsharp dev heal",
        "kraftsharp server",
        "kraftsharp server --config server.properties",
        "kraftsharp topics create orders --partitions 6 --replication-factor 3",
        "kraftsharp topics create prices --config cleanup.policy=compact",
        "kraftsharp topics list",
        "kraftsharp topics list billing dlq",
        "kraftsharp topics list --under-replicated",
        "kraftsharp topics describe orders",
        "kraftsharp topics alter orders --config retention.ms=7d",
        "kraftsharp topics delete orders",
        "kraftsharp topics delete-records orders:0 --before-offset 1000",
        "echo tea | kraftsharp produce orders",
        "echo alice:tea | kraftsharp produce orders --key-separator :",
        "kraftsharp produce orders --key-field customer.id --file orders.jsonl",
        "kraftsharp produce orders --format csv --key-column id --file orders.csv",
        "kraftsharp consume orders --from-beginning --until-end",
        "kraftsharp consume orders --offset -10 --until-end --format json",
        "kraftsharp consume orders --group billing",
        "kraftsharp search orders refunded",
        "kraftsharp search orders --where '$.total > 100' --since 2h",
        "kraftsharp search --topic orders --topic 'pay*' --header traceId=abc123",
        @"kraftsharp search orders --format '%I %H{traceId} %s\n'",
        "kraftsharp groups list",
        "kraftsharp groups describe billing",
        "kraftsharp groups wait billing --wait-ms 30s",
        "kraftsharp groups wait billing --assigned 2",
        "kraftsharp groups reset-offsets billing orders --to-earliest --execute",
        "kraftsharp groups reset-offsets billing --since yesterday",
        "kraftsharp groups reset-offsets billing-v2 --to-group billing --execute",
        "kraftsharp groups delete billing",
        "kraftsharp schemas list",
        "kraftsharp schemas show orders-value",
        "kraftsharp schemas check orders-value order.avsc",
        "kraftsharp schemas register orders-value order.avsc",
        "kraftsharp schemas register t-value t.proto --reference money.proto=money",
        "kraftsharp schemas config orders-value --compatibility-policy LENIENT",
        "kraftsharp dead-letters replay orders.shipping.dlq --dry-run",
        "kraftsharp transactions list",
        "kraftsharp transactions describe payments-1",
        "kraftsharp configs describe broker 1 --all",
        "kraftsharp configs alter topic orders --set retention.ms=7d",
        "kraftsharp configs alter broker default --delete log.retention.ms",
        "kraftsharp apply cluster.yaml",
        "kraftsharp apply cluster.yaml --execute",
        "kraftsharp export > cluster.yaml",
        "kraftsharp features describe",
        "kraftsharp cluster health",
        "kraftsharp cluster describe -b kafka1:9092",
        "kraftsharp cluster log-dirs --replicas",
        "kraftsharp cluster empty-dir 1 /mnt/disk2 --execute",
        "kraftsharp cluster safe-to-restart 1 --wait-ms 600000",
        "kraftsharp events --topic orders --kind change",
        "kraftsharp clients --topic orders",
        "kraftsharp support-bundle",
        "kraftsharp support-bundle report.zip -b kafka1:9092 --log kafka2.log",
        "kraftsharp perf produce load --records 100000 --record-size 1000",
        "kraftsharp perf consume load",
        "kraftsharp balance",
        "kraftsharp balance --drain 4 --execute",
        "kraftsharp partitions offsets orders",
        "kraftsharp partitions for-key orders alice",
        "kraftsharp partitions reassign orders --replication-factor 3 --execute",
        "kraftsharp partitions verify orders",
        "kraftsharp quorum describe",
        "kraftsharp storage random-uuid",
        "kraftsharp storage format --config 1.properties --cluster-id ID --standalone",
        "kraftsharp storage info --config 1.properties",
        "kraftsharp storage test-disk /var/lib/kraftsharp",
        "kraftsharp dump data/orders-0/00000000000000000000.log",
        "kraftsharp backup create s3://backups/prod --every 5m",
        "kraftsharp backup list s3://backups/prod",
        "kraftsharp backup verify s3://backups/prod",
        "kraftsharp restore s3://backups/prod --topics orders --until 2h",
        "kraftsharp restore s3://backups/prod --execute",
        "kraftsharp mirror create old --source old1:9092 --topics orders",
        "kraftsharp mirror status old --watch",
        "kraftsharp mirror promote old --verify",
        "kraftsharp tier strays list s3://history/prod",
        "kraftsharp users set alice",
        "kraftsharp users list",
        "kraftsharp users remove alice --dry-run",
        "kraftsharp acls add --principal User:alice --producer --topic orders",
        "kraftsharp acls add --principal User:bob --consumer --topic orders --group g",
        "kraftsharp acls list --topic orders",
        "kraftsharp acls remove --principal User:alice --topic orders",
        "kraftsharp acls remove --principal User:alice --topic orders --execute",
        "kraftsharp quotas set --user alice producer_byte_rate=1MiB",
        "kraftsharp quotas list",
        "kraftsharp tokens create --command-config alice.properties",
        "kraftsharp certificates node --dir tls --host kafka1",
        "kraftsharp profiles set prod -b kafka1:9092 --command-config prod.properties",
        "kraftsharp profiles use prod",
        "kraftsharp completion bash > ~/.kraftsharp-completion",
    ];

    /// <summary>
    /// Returns the examples of a command. If a command has too many, as one with subcommands can, only the first
    /// example of each of its first few subcommands is returned.
    /// </summary>
    /// <param name="path">Such as <c>topics create</c>; empty for the tool itself.</param>
    public static string[] ExamplesOf(string path)
    {
        string[] own = path.Length == 0
            ? FirstSteps
            : [.. Examples.Where(line => $"{ArgumentsOf(line)} ".StartsWith($"{path} ", StringComparison.Ordinal))];
        return path.Length == 0 || own.Length <= MaxExamplesOfGroup
            ? own
            : [.. own.DistinctBy(line => ArgumentsOf(line).Split(' ')[1]).Take(MaxExamplesOfGroup)];
    }

    public static string ArgumentsOf(string example) =>
        example[(example.IndexOf(Program, StringComparison.Ordinal) + Program.Length)..];

    /// <summary>True if a command leaves the cluster as it is. An unknown one counts as a change.</summary>
    public static bool OnlyReads(string path) => path.Split(' ') is ["backup", ..] or
    [
        .., "list" or "describe" or "show" or "status" or "health" or "log-dirs" or "moves" or "offsets" or "producers"
            or "find-hanging" or "check" or "verify" or "wait" or "consume" or "search" or "events" or "clients"
            or "export" or "apis" or "safe-to-restart" or "for-key" or "support-bundle",
    ];
}
