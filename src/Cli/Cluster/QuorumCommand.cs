using System.CommandLine;
using KRaftSharp.Cli.Output;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Operations;
using KRaftSharp.Protocol;

namespace KRaftSharp.Cli.Cluster;

/// <summary><c>quorum</c>: describes the metadata quorum and changes its voters.</summary>
internal static class QuorumCommand
{
    public static Command Create(ClusterOptions options) =>
        options.AddTo(new("quorum", "Inspect the metadata quorum and change its voters")
        {
            Describe(options), AddVoter(options), RemoveVoter(options),
        });

    private static Command Describe(ClusterOptions options)
    {
        Command describe = new("describe", "Show the leader, the epoch and the lag of each replica");
        return describe.Run(options, async (context, admin, cancellation) =>
        {
            ClusterDescription cluster = await admin.Cluster.DescribeAsync(includeFenced: false, cancellation);
            QuorumDescription quorum = await admin.Quorum.DescribeAsync(cancellation);
            Report replicas = new(
                "node", "role", "log end", "lag", "last fetch", "last caught up", "directory", "endpoint");
            long leaderEnd = quorum.Voters.Where(voter => voter.Id == quorum.LeaderId).Select(
                voter => voter.LogEndOffset).DefaultIfEmpty(quorum.HighWatermark).First();
            foreach (QuorumReplica voter in quorum.Voters.OrderBy(voter => voter.Id))
            {
                Add(voter, voter.Id == quorum.LeaderId ? "leader" : "follower");
            }

            foreach (QuorumReplica observer in quorum.Observers.OrderBy(observer => observer.Id))
            {
                Add(observer, "observer");
            }

            context.Screen.Show(new Page("cluster", cluster.ClusterId)
                .Fact("leader", quorum.LeaderId)
                .Fact("epoch", quorum.LeaderEpoch)
                .Fact("high watermark", quorum.HighWatermark)
                .Add("replicas", replicas));

            void Add(QuorumReplica replica, string role)
            {
                long lag = Math.Max(leaderEnd - replica.LogEndOffset, 0);
                replicas.Add(
                    replica.Id, Cell.Of(role, role).As(role == "leader" ? Tone.Good : Tone.Plain),
                    replica.LogEndOffset, ((Cell)lag).As(lag > 0 ? Tone.Warning : Tone.Plain),
                    Cell.Ago(replica.LastFetchMs), Cell.Ago(replica.LastCaughtUpMs),
                    replica.DirectoryId.IsZero ? Cell.None : replica.DirectoryId,
                    quorum.Endpoints.TryGetValue(replica.Id, out IReadOnlyDictionary<string, BrokerAddress>? places)
                        ? (string[])[.. places.Values.Select(place => place.ToString())]
                        : Cell.None);
            }
        });
    }

    private static Command AddVoter(ClusterOptions options)
    {
        Argument<int> node = new("node") { Description = "Node id of a controller that observes the quorum" };
        Option<string?> directory = new("--directory-id")
        {
            Description = "Id of the metadata log directory (default: that of the observer with this node id)",
        };
        Option<string[]> listeners = new("--listener")
        {
            Description = "Controller listener of the new voter, NAME=host:port; repeatable",
            Required = true,
        };
        Command add = new("add-voter", "Make an observing controller a voter (KIP-853)") { node, directory, listeners };
        return add.Run(options, async (context, cancellation) =>
        {
            int id = context.Required(node);
            Dictionary<string, BrokerAddress> places = KeyValueOption.Parse(context.Value(listeners)).ToDictionary(
                pair => pair.Key, pair => BrokerAddress.Parse(pair.Value));
            await using KafkaAdmin admin = context.Admin();
            Uuid folder = await DirectoryAsync(
                admin, id, context.Value(directory), quorum => quorum.Observers, "observer", cancellation);
            await admin.Quorum.AddVoterAsync(id, folder, places, cancellation);
            return context.Done($"added voter {id}", ("node", id), ("directoryId", folder));
        });
    }

    private static Command RemoveVoter(ClusterOptions options)
    {
        Argument<int> node = new("node") { Description = "Node id of a voter" };
        Option<string?> directory = new("--directory-id")
        {
            Description = "Id of the metadata log directory (default: that of the voter with this node id)",
        };
        Command remove = new("remove-voter", "Remove a voter (KIP-853); with auto-join, it returns when it restarts")
        {
            node, directory,
        };
        return remove.Run(options, async (context, admin, cancellation) =>
        {
            int id = context.Required(node);
            Uuid folder = await DirectoryAsync(
                admin, id, context.Value(directory), quorum => quorum.Voters, "voter", cancellation);
            await admin.Quorum.RemoveVoterAsync(id, folder, cancellation);
            context.Done($"removed voter {id}", ("node", id), ("directoryId", folder));
        });
    }

    private static async Task<Uuid> DirectoryAsync(
        KafkaAdmin admin, int id, string? given, Func<QuorumDescription, IReadOnlyList<QuorumReplica>> among,
        string role, CancellationToken cancellation)
    {
        if (given is not null)
        {
            return Uuid.Parse(given);
        }

        QuorumReplica[] found = [.. among(await admin.Quorum.DescribeAsync(cancellation)).Where(
            replica => replica.Id == id)];

        // After a disk was replaced, the leader lists the node with its old directory too, for some minutes. The log of
        // the old directory no longer grows, so choose the replica with the longest log.
        long end = found.Select(replica => replica.LogEndOffset).DefaultIfEmpty().Max();
        found = Array.FindAll(found, replica => replica.LogEndOffset == end);
        return found.Length == 1
            ? found[0].DirectoryId
            : throw new ToolException(
                $"the quorum has {Amounts.Of(found.Length, role)} with node id {id}",
                "list the replicas with 'kraftsharp quorum describe' and select one with --directory-id");
    }
}
