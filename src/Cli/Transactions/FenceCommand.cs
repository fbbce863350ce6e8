using System.CommandLine;
using KRaftSharp.Cli.Output;
using KRaftSharp.Client.Admin;

namespace KRaftSharp.Cli.Transactions;

/// <summary><c>transactions fence</c>: fences the producers of a transactional id and aborts their
/// transaction.</summary>
internal static class FenceCommand
{
    public static Command Create(ClusterOptions options)
    {
        Argument<string[]> ids = ListArgument.Required("transactional-id", "Transactional ids");
        Command command = new("fence", "Fence producers and abort their open transactions (KIP-939 force-terminate)")
        {
            ids,
        };
        ids.CompleteWith(Completions.Transactions(options));
        return command.Run(options, async (context, admin, cancellation) =>
        {
            ChangeReport changes = new();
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
}
