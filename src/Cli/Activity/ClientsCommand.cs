using System.CommandLine;
using KRaftSharp.Broker.Watching.Clients;
using KRaftSharp.Cli.Output;
using KRaftSharp.Client.Admin;
using KRaftSharp.Server.Admin.Json;

namespace KRaftSharp.Cli.Activity;

/// <summary><c>clients</c>: who is connected, with which library, what it writes and reads, and its last error.
/// </summary>
internal static class ClientsCommand
{
    public static Command Create(ClusterOptions options)
    {
        ActivityFilters filters = new();
        Command command = new("clients", "Show the clients, their libraries, their topics and their last errors");
        return filters.AddTo(command, options).Run(options, async (context, cancellation) =>
        {
            await using KafkaAdmin admin = context.Admin();
            ActivityQuery query = filters.QueryOf(context) with { WantsClients = true };
            ClientsData data =
                await ActivityCalls.AskAsync(admin, query, ActivityJson.Default.ClientsData, cancellation)
                ?? throw ActivityCalls.Unsupported("clients");
            Report report = new(
                "client", "user", "host", "library", "connections", "last seen", "writes", "reads", "groups", "errors",
                "last error", "throttled by", "last throttled")
            {
                Empty = "no such client is known",
                Minor = ["connections", "errors", "last error", "throttled by", "last throttled"],
                Expendable = ["user", "host", "library", "last seen"],
            };
            context.Screen.Show(report.AddRange(data.Clients.Select(Row)));
            foreach (ClientReport client in data.Clients.Where(_ => context.Screen.IsTerminal))
            {
                if (client.LastError is { } error)
                {
                    context.Screen.PrintNote($"{client.Client}, {Cell.Ago(error.TimeMs).Text}: {ErrorOf(client)}");
                }

                if (client.LastThrottle is var (quota, timeMs))
                {
                    context.Screen.PrintNote(
                        $"{client.Client}, {Cell.Ago(timeMs).Text}: throttled by its quota {quota}");
                }
            }

            ActivityCalls.ReportMissing(context, data.Nodes, "clients");
            return 0;
        });
    }

    private static Cell[] Row(ClientReport one) =>
    [
        one.Client, one.User, one.Host, one.Software, one.Connections,
        one.Connections > 0 ? Cell.Of(one.LastSeenMs, "connected") : Cell.Ago(one.LastSeenMs), Names(one.Writes),
        Names(one.Reads), Names(one.Groups), one.Errors, ErrorOf(one), one.LastThrottle?.Quota,
        one.LastThrottle is { } throttle ? Cell.Ago(throttle.TimeMs) : Cell.None,
    ];

    private static string? ErrorOf(ClientReport one) =>
        one.LastError is { } error ? $"{error.Subject}: {error.Story()}" : null;

    private static string[] Names(IEnumerable<ClientUse> uses) =>
        [.. uses.Select(static use => use.Name).Order(StringComparer.Ordinal)];
}
