using System.CommandLine;
using KRaftSharp.Testing;

namespace KRaftSharp.Tests.Integration.Tool;

/// <summary>Gives each command that changes a cluster a request that changes nothing. None may look like a success.
/// </summary>
[Trait("Category", "Slow")]
public sealed class ChangingCommandsTests
{
    private static readonly string[] Reading =
    [
        "help", "version", "completion", "apis", "export", "consume", "search", "events", "clients", "dump",
        "topics list", "topics describe", "configs describe", "configs list", "groups list", "groups describe",
        "schemas list", "schemas show", "schemas check", "backup list", "backup verify", "tier strays list",
        "partitions moves", "partitions offsets", "partitions verify", "mirror status", "mirror verify",
        "cluster safe-to-restart", "partitions for-key", "support-bundle",
        "cluster describe", "cluster health", "cluster log-dirs", "quorum describe", "features describe", "users list",
        "acls list", "quotas list", "tokens list", "transactions list", "transactions describe",
        "transactions producers", "transactions find-hanging", "groups wait",
    ];

    // These change only files and processes of this machine.
    private static readonly string[] Local = ["server", "dev", "storage", "profiles", "certificates"];

    // Each run of these makes something new.
    private static readonly string[] AlwaysChanging =
        ["produce", "perf", "users set", "tokens create", "backup create"];

    // These need a second cluster. They print a plan with each item, which their own tests check.
    private static readonly string[] Copying = ["schemas copy", "mirror create"];

    private static readonly string[] Preparation =
    [
        "topics create orders -c retention.ms=1d", "groups reset-offsets billing orders --to-earliest --execute",
        "topics create carts", "acls add --principal User:alice --topic orders --operation write",
        "quotas set --user alice producer_byte_rate=1MB", "users set alice", "transactions fence payments",
        "schemas register orders-value {dir}/order.avsc {registry}", "backup create {dir}/backup",
    ];

    /// <summary>Each request with its exit code, and words of its output.</summary>
    private static readonly (string Line, int Code, string Words)[] Requests =
    [
        ("topics create orders --if-not-exists", 0, "already exists"),
        ("topics create orders --if-not-exists -p 6 -r 2 -c retention.ms=2d", 0,
            "1 partition, not 6; replication factor 1, not 2; retention.ms=86400000, not 172800000."),
        ("topics alter orders -c deletion.protection=true", 1, "Did you mean 'kraftsharp.deletion.protection'?"),
        ("topics create __share_group_state --dry-run", 0, "is an internal topic"),
        ("apply {dir}/internal.yaml", 3, "is an internal topic"),
        ("topics create new -c retenion.ms=1", 1, "Did you mean 'retention.ms'?"),
        ("topics alter orders -c retention.ms=1d", 0, "Nothing to set"),
        ("topics alter orders --delete-config segment.ms", 0, "Nothing to reset"),
        ("topics delete oders", 1, "did you mean 'orders'?"),
        ("topics delete oders --if-exists", 0, "Did you mean 'orders'?"),
        ("topics delete-records orders --before-offset -1", 0, "-1 deletes every record"),
        ("topics delete-records orders --all", 0, "Nothing to delete"),
        ("configs alter topic orders --delete message.format.version", 0, "Nothing to reset"),
        ("configs alter broker default --delete kraftsharp.gone", 0, "Nothing to reset"),
        ("configs alter broker default --set log.retention.hours=24", 1, "'log.retention.ms=24h'"),
        ("configs alter topic orders --delete retenion.ms", 0, "Did you mean 'retention.ms'?"),
        ("configs alter topic orders --set retenion.ms=1", 1, "Did you mean 'retention.ms'?"),
        ("configs alter topic orders --subtract cleanup.policy=delet", 0, "Did you mean 'delete'?"),
        ("configs alter broker default --set retention.ms=30d", 1, "Did you mean 'log.retention.ms'?"),
        ("configs alter broker default --set num.io.threads=9", 0, "no effect: work runs on the .NET thread pool"),
        ("configs alter broker default --set kraftsharp.balance.enabled=true", 1, "is not known"),
        ("configs alter broker-logger 1 --set rooot=DEBUG", 1, "did you mean 'root'"),
        ("configs alter group biling --set share.auto.offset.reset=earliest", 1, "Did you mean 'billing'?"),
        ("apply {dir}/same.yaml --execute", 0, "the cluster matches the file"),
        ("groups reset-offsets biling orders --to-earliest", 0, "Did you mean 'billing'? The reset creates a new"),
        ("groups reset-offsets billing --to-earliest --execute", 0, "Nothing moves"),
        ("groups delete biling", 1, "did you mean 'billing'?"),
        ("groups delete-offsets billing carts", 0, "has no offset for carts-0"),
        ("groups delete-offsets biling orders", 1, "Did you mean 'billing'?"),
        ("groups remove-members biling --member gone", 1, "Did you mean 'billing'?"),
        ("groups remove-members billing --member gone", 1, "UNKNOWN_MEMBER_ID"),
        ("schemas register orders-value {dir}/order.avsc {registry}", 0, "Nothing to register"),
        ("schemas delete oders-value {registry}", 1, "did you mean 'orders-value'?"),
        ("schemas config oders-value --compatibility NONE {registry}", 1, "Did you mean 'orders-value'?"),
        ("dead-letters replay carts", 0, "replayed 0 of 0"),
        ("backup prune {dir}/backup --older-than 1d --execute", 0, "removed 0 restore points"),
        ("restore {dir}/backup --topics oders --execute", 1, "no topic of the restore point matches"),
        ("tier strays delete {dir}/backup oders --execute", 1, "is not the store"),
        ("tier take-over {dir}/backup --execute", 1, "is not the store"),
        ("partitions reassign orders --execute", 0, "no partition needs to move"),
        ("partitions elect orders", 0, "no election needed"),
        ("partitions cancel", 0, "Nothing to cancel"),
        ("partitions recover --execute", 0, "no partition is without a leader"),
        ("partitions accept-loss orders --execute", 0, "no corruption is known"),
        ("mirror alter gone --acls", 1, "gone"),
        ("mirror promote gone", 1, "gone"),
        ("mirror failover gone", 1, "gone"),
        ("mirror delete gone", 1, "gone"),
        ("balance --execute", 0, "no partition needs to move"),
        ("cluster empty-dir 1 /typo --execute", 1, "has no log directory /typo"),
        ("cluster unregister 9", 1, "BROKER_ID_NOT_REGISTERED"),
        ("quorum add-voter 9 --listener CONTROLLER=127.0.0.1:1", 1, "0 observers with node id 9"),
        ("quorum remove-voter 9", 1, "0 voters with node id 9"),
        ("features upgrade group.version=1", 0, "Nothing to change"),
        ("features downgrade group.version=1", 0, "Nothing to change"),
        ("users delete alcie", 1, "did you mean 'alice'?"),
        ("users remove alcie", 0, "Did you mean 'alice'?"),
        ("acls add --principal User:alice --topic orders --operation write", 0, "Nothing to add"),
        ("acls remove --principal User:alcie --execute", 0, "The nearest is 'Allow User:alice Write on Topic orders'"),
        ("acls remove --topic *", 0, "omit it to select all"),
        ("quotas set --user alice producer_byte_rate=1MB", 0, "Nothing to set"),
        ("quotas remove --user alcie producer_byte_rate", 0, "The nearest that has it is user alice"),
        ("quotas remove --user alice producer_byterate", 0, "Did you mean 'producer_byte_rate'?"),
        ("quotas set --user alice producer_byte_rat=1MiB", 1, "Did you mean 'producer_byte_rate'?"),
        ("quotas set --user alice producer_byte_rat=1", 1, "Did you mean 'producer_byte_rate'?"),
        ("apply {dir}/quota.yaml", 1, "Did you mean 'producer_byte_rate'?"),
        ("quotas set --user User:alice producer_byte_rate=1MB", 0, "exactly this name, so it probably limits nobody"),
        ("tokens renew AAAA", 1, "DELEGATION_TOKEN_NOT_FOUND"),
        ("tokens expire AAAA", 1, "DELEGATION_TOKEN_NOT_FOUND"),
        ("transactions abort orders:0 --producer-id 7", 1, "no such open transaction"),
        ("transactions fence paymnts", 1, "Did you mean 'payments'?"),
        ("transactions fence paymnts --yes", 0, "Nothing to fence"),
    ];

    [Fact]
    public void EveryCommand_OfTheTool_HasARequestOrAReasonForNone()
    {
        string[] covered = [.. Reading, .. Local, .. AlwaysChanging, .. Copying];

        Assert.DoesNotContain(PathsOf(Cli.Tool.CreateRoot()), path =>
            !covered.Any(one => Starts(path, one)) && !Requests.Any(request => Starts(request.Line, path)));

        static bool Starts(string line, string words) => $"{line} ".StartsWith($"{words} ", StringComparison.Ordinal);

        static IEnumerable<string> PathsOf(Command command) => command.Subcommands.Count == 0
            ? [Cli.CommandErrors.PathOf(command)]
            : command.Subcommands.SelectMany(PathsOf);
    }

    [Fact]
    public async Task EveryRequest_ThatChangesNothing_SaysSo()
    {
        await using KafkaTestCluster cluster =
            await KafkaTestCluster.StartAsync(new TestClusterOptions { Secure = true, SchemaRegistry = true });
        DirectoryInfo folder = Directory.CreateTempSubdirectory();
        await File.WriteAllTextAsync(Path.Combine(folder.FullName, "order.avsc"), "\"string\"");
        await File.WriteAllTextAsync(Path.Combine(folder.FullName, "same.yaml"), "topics: [{name: carts}]");
        await File.WriteAllTextAsync(
            Path.Combine(folder.FullName, "internal.yaml"), "topics: [{name: __share_group_state}]");
        await File.WriteAllTextAsync(
            Path.Combine(folder.FullName, "quota.yaml"), "quotas: [{user: alice, producer_byte_rat: 1MiB}]");
        foreach (string line in Preparation)
        {
            ToolRun run = await RunAsync(line);
            Assert.True(run.Code == 0, $"{line}: {run.Error}");
        }

        List<string> silent = [];
        foreach ((string line, int code, string words) in Requests)
        {
            ToolRun run = await RunAsync(line);
            if (run.Code != code || !(run.Output + run.Error).Contains(words, StringComparison.Ordinal))
            {
                silent.Add($"{line}: code {run.Code}: {run.Output}{run.Error}");
            }
        }

        folder.Delete(recursive: true);
        Assert.True(silent.Count == 0, string.Join('\n', silent));

        Task<ToolRun> RunAsync(string line) => SecureClusterTests.RunAsync(cluster, line
            .Replace("{dir}", folder.FullName).Replace("{registry}", $"--registry {cluster.SchemaRegistryUrls}"));
    }
}
