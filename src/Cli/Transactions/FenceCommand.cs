using System.CommandLine;
using KRaftSharp.Cli.Output;
using KRaftSharp.Client.Admin;
using KRaftSharp.Operations.Effects;
using KRaftSharp.Protocol;

namespace KRaftSharp.Cli.Transactions;

/// <summary><c>transactions fence</c>: fences the producers of a transactional id and aborts their
/// transaction.</summary>
internal static class FenceCommand
{
    public static Command Create(ClusterOptions options)
    {
        Argument<string[]> ids = ListArgument.Required("transactional-id", "Transactional ids");
        Confirmation confirmation = new();
        Command command = new("fence", "Fence producers and abort their open transactions (KIP-939 force-terminate)")
        {
            ids, confirmation.Yes,
        };
        ids.CompleteWith(Completions.Transactions(options));
        return command.Run(options, async (context, admin, cancellation) =>
        {
            ChangeReport changes = await confirmation.ReviewAsync(
                context, await EffectsAsync(admin, context.Required(ids), cancellation), isDryRun: false, cancellation);
            foreach ((string id, Outcome<FencedProducer> result) in await admin.Transactions.FenceAsync(
                context.Required(ids), cancellation))
            {
                FencedProducer now = result.IsOk ? result.Value : new FencedProducer(-1, -1);
                changes.Add(
                    result, $"{id}: producers before epoch {now.Epoch} of id {now.ProducerId} are fenced",
                    ("transactionalId", id), ("producerId", Cell.Known(now.ProducerId)),
                    ("epoch", Cell.Known(now.Epoch)));
            }

            context.Finish(changes);
        });
    }

    // A coordinator accepts an unknown transactional id and creates it, as for a new producer. A misspelled id would so
    // look like a success, while the producer that was meant keeps running.
    private static async Task<IEnumerable<Effect>> EffectsAsync(
        KafkaAdmin admin, string[] ids, CancellationToken cancellation)
    {
        string[] unknown =
        [
            .. (await admin.Transactions.DescribeAsync(ids, cancellation))
                .Where(one => one.Value.Error == ErrorCode.TransactionalIdNotFound).Select(one => one.Key),
        ];
        IReadOnlyList<TransactionListing> known =
            unknown is [] ? [] : await admin.Transactions.ListAvailableAsync(null, cancellation);
        return unknown.Select(id => Effect.OfNewName(
            "transactional id", id, known.Select(one => one.TransactionalId), "Nothing to fence: this creates it."));
    }
}
