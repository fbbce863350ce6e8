using KRaftSharp.Cli.Server;
using KRaftSharp.Client.Admin;

namespace KRaftSharp.Cli.KafkaCommands;

/// <summary><c>kafka-client-metrics</c> (KIP-714).</summary>
internal sealed class ClientMetricsTool : KafkaCommand
{
    private static readonly (string Option, string Key)[] Keys =
        [("interval", "interval.ms"), ("match", "match"), ("metrics", "metrics")];

    public override string Syntax => $"""
        This tool helps to manipulate and describe client metrics configurations.
        {OptionalServerSyntax}
        --alter  Create or change a subscription
        --delete  Delete a subscription
        --describe  Show subscriptions
        --list  List the names of subscriptions
        --name NAME  The subscription
        --generate-name  Use a random name
        --interval MS  The push interval; empty for the default
        --match SELECTORS  The clients, such as client_id=a.*,client_software_name=b
        --metrics PREFIXES  Comma-separated prefixes of metric names
        """;

    protected override string ErrorPrefix => "Error while executing client metrics command : ";

    protected override async Task RunAsync()
    {
        string action = Args.Action("alter", "delete", "describe", "list");
        Check(Args.Has("bootstrap-server"), "--bootstrap-server must be specified.");
        Args.Exclude(action, action == "alter" ? [] : ["generate-name", "interval", "match", "metrics"]);
        Args.Exclude("list", "name");
        Check(
            action != "alter" || Args.Count("name", "generate-name") == 1,
            "One of --name or --generate-name must be specified with --alter.");
        Check(
            action != "delete" || Args.Has("name"), "A client metrics resource name must be specified with --delete.");
        Check(
            Args["interval"] is null or "" || int.TryParse(Args["interval"], out _),
            "Invalid interval value. Enter an integer, or leave empty to reset.");
        await (action is "list" or "describe" ? ShowAsync() : ChangeAsync(action == "delete"));
    }

    private async Task ChangeAsync(bool deletes)
    {
        string name = Args["name"] ?? $"{StorageRandomUuidCommand.Next()}";
        await Admin.Configs.AlterAsync(
            ConfigResource.ClientMetrics(name),
            Keys.Where(one => deletes || Args.Has(one.Option)).Select(one =>
                Args.Items(one.Option).Joined() is { Length: > 0 } value
                    ? ConfigChange.Set(one.Key, value)
                    : ConfigChange.Delete(one.Key)));
        Print($"{(deletes ? "Deleted" : "Altered")} client metrics config for {name}.");
    }

    private async Task ShowAsync()
    {
        ConfigResource[] found = [.. (await Admin.Configs.ListResourcesAsync([ConfigResourceType.ClientMetrics]))
            .Where(one => Args["name"] is null || one.Name == Args["name"])];
        if (Args.Has("list"))
        {
            Print(found.Select(one => one.Name).Joined("\n"));
            return;
        }

        if (found.Length == 0 && Args["name"] is { } name)
        {
            Print($"The client metric resource {name} doesn't exist and doesn't have dynamic config.");
        }

        foreach (ConfigResource resource in found)
        {
            Print($"Client metrics configs for {resource.Name} are:");
            Print((await Admin.Configs.DescribeAsync(resource)).Select(entry => $"  {entry.Name}={entry.Value}"));
        }
    }
}
