using System.CommandLine;
using KRaftSharp.Cli.Output;
using KRaftSharp.Client.Admin;

namespace KRaftSharp.Cli.Transactions;

internal static class TransactionsListCommand
{
    public static Command Create(ClusterOptions options)
    {
        Option<string[]> states = new("--state") { Description = "Filter by state; repeatable" };
        Option<string?> longer = new("--longer-than") { Description = "Minimum time open, such as 15m" };
        Option<string?> pattern = new("--id-pattern") { Description = "Filter ids by regular expression" };
        Command command = new("list", "List transactional ids") { states, longer, pattern };
        return command.Run(options, async (context, cancellation) =>
        {
            TransactionFilter filter = new()
            {
                States = context.Value(states) ?? [],
                LongerThan = context.Value(longer) is { } text ? Quantities.ParseDuration(text) : null,
                IdPattern = context.Value(pattern),
            };
            await using KafkaAdmin admin = context.Admin();
            Report report = new("transactional id", "state", "producer id", "coordinator")
            {
                Empty = "there are no transactional ids",
            };
            foreach (TransactionListing one in await admin.Transactions.ListAvailableAsync(filter, cancellation))
            {
                report.Add(one.TransactionalId, TransactionStates.Of(one.State), one.ProducerId, one.CoordinatorId);
            }

            context.Screen.Show(report);
            context.ReportGap(await admin.Transactions.CheckCoordinatorsAsync(cancellation));
            return 0;
        });
    }
}
