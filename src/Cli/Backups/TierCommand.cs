using System.CommandLine;
using KRaftSharp.Backup.Tier;
using KRaftSharp.Cli.Output;
using KRaftSharp.Client.Admin;
using KRaftSharp.Log.Remote.Stores;

namespace KRaftSharp.Cli.Backups;

/// <summary><c>tier</c>: lists and deletes the orphaned objects (strays) in the store of tiered storage, and makes this
/// cluster the store's owner (see <c>TierOwner</c>).</summary>
internal sealed class TierCommand
{
    private readonly Argument<string> _url = BackupSession.UrlArgument();
    private readonly Argument<string> _topic = new("topic") { Description = "A topic or a topic id of the list" };
    private readonly StoreConfigOption _layout = new();
    private readonly Option<bool> _execute = new("--execute") { Description = "Apply changes (default: dry run)" };
    private readonly Confirmation _confirmation = new();

    public static Command Create(ClusterOptions options) => new TierCommand().Build(options);

    private static void Show(ToolContext context, StrayTopic[] strays) => context.Screen.Show(
        new Report("topic", "topic id", "state", "partitions", "segments", "bytes") { Empty = "no orphaned objects" }
            .AddRange(strays.Select(Cell[] (stray) =>
            [
                stray.Topic.Label, stray.Topic.Id, stray.IsKnown ? "held" : "unknown", stray.Topic.Logs.Length,
                stray.Topic.Logs.Sum(log => log.Manifests.Count()),
                Cell.Bytes(stray.Topic.Logs.SelectMany(log => log.Objects).Sum(entry => entry.Size)),
            ])));

    private Command Build(ClusterOptions options) => options.AddTo(new("tier", "Manage tiered storage's object store")
    {
        new Command("strays", "Manage orphaned objects: remote segments that the metadata has lost")
        {
            new Command("list", "List orphaned objects by topic") { _url, _layout.Option }.Run(options, ListAsync),
            new Command("delete", "Permanently delete a topic's orphaned objects; a dry run by default")
            {
                _url, _topic, _layout.Option, _execute,
            }.Run(options, DeleteAsync),
        },
        new Command("take-over", "Make a cluster from snapshots the owner of its store; a dry run by default")
        {
            _url, _layout.Option, _execute, _confirmation.Yes,
        }.Run(options, TakeOverAsync),
    });

    private Task<int> ListAsync(ToolContext context, CancellationToken cancellation) => RunAsync(
        context, withDeleted: false, async (_, strays, _) => Show(context, await strays.FindAsync(cancellation)),
        cancellation);

    private Task<int> TakeOverAsync(ToolContext context, CancellationToken cancellation) => RunAsync(
        context, withDeleted: true,
        async (session, strays, owner) => await owner.TakeOverAsync(
            context, session, await strays.FindAsync(cancellation), _confirmation, context.Value(_execute),
            cancellation),
        cancellation);

    private Task<int> DeleteAsync(ToolContext context, CancellationToken cancellation) => RunAsync(
        context, withDeleted: false,
        async (session, strays, owner) =>
        {
            string name = context.Required(_topic);
            StrayTopic[] chosen = await strays.FindAsync(name, cancellation);
            Show(context, chosen);
            if (Array.Exists(chosen, stray => stray.IsKnown))
            {
                session.Note("a partition with paused retention (held) loses only what lies before its log start "
                    + "or beyond its retention. If its topic is not tiered now, that is all of its remote segments, "
                    + "and the topic gets remote.log.delete.on.disable=true");
            }

            if (!context.Value(_execute))
            {
                context.Warn("nothing was changed: add --execute to delete what may be the only copy");
                return;
            }

            await owner.RequireAsync(cancellation);
            foreach (StrayTopic stray in chosen)
            {
                await strays.DeleteAsync(stray, cancellation);
            }

            session.Note($"the brokers delete the orphaned objects of {name} in the background");
        },
        cancellation);

    private Task<int> RunAsync(
        ToolContext context, bool withDeleted, Func<BackupSession, TierStrays, TierOwner, Task> action,
        CancellationToken cancellation) =>
        BackupSession.RunAsync(context, context.Required(_url), createsFolder: false, async session =>
        {
            TierContents contents =
                await TierContents.ListAsync(session.Archive, _layout.Read(context).KeyPrefix, cancellation);
            contents = withDeleted ? contents.WithDeleted() : contents;
            await using KafkaAdmin admin = context.Admin();
            await action(
                session, new TierStrays(session.Archive, contents, admin),
                new TierOwner(StoreAddress.Parse(context.Required(_url)), session.Archive.Store, contents, admin));
            return 0;
        });
}
