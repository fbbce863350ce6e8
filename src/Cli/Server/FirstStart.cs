using KRaftSharp.Broker.Config;
using KRaftSharp.Broker.Formatting;
using KRaftSharp.Log.Checkpoints;
using KRaftSharp.Log.Storage;
using KRaftSharp.Quorum.Controller.State;
using KRaftSharp.Server.Configuration;

namespace KRaftSharp.Cli.Server;

/// <summary>Formats a new node at its start, as the apache/kafka image does.</summary>
internal static class FirstStart
{
    // The default cluster id of the apache/kafka image. The nodes of a cluster must agree on the id, so they cannot
    // each choose a random one.
    private const string SharedClusterId = "5L6g3nShT-eMCtK--X86sw";

    public static bool IsSingleNode(NodeConfig config) =>
        config is { IsBroker: true, IsController: true, Voters.Count: 1 };

    /// <summary>Formats the directories if none of them is formatted. Returns their cluster id.</summary>
    /// <param name="clusterId">The value of CLUSTER_ID, or null.</param>
    /// <exception cref="NodeConfigException">The directories belong to another cluster, or would be lost.</exception>
    public static string FormatIfNew(IStorage storage, NodeSetup setup, string? clusterId)
    {
        NodeConfig config = setup.Config;
        foreach (string directory in config.LogDirectories.Prepend(config.MetadataDirectory))
        {
            if (MetaProperties.Read(storage, directory) is not { } found)
            {
                continue;
            }

            if (clusterId is not null && found.ClusterId != clusterId)
            {
                throw new NodeConfigException($"CLUSTER_ID is {clusterId}, but {directory} has the cluster id "
                    + $"{found.ClusterId}. Set CLUSTER_ID to that id, or use empty directories for a new cluster.");
            }

            return found.ClusterId;
        }

        NewDataCheck.Run(storage, config);
        if (setup is { FormatsItself: true, InitialControllers: null, Config: { IsController: true, Voters.Count: 0 } })
        {
            throw new NodeConfigException("A new controller must know the first voters. Set KAFKA_INITIAL_CONTROLLERS "
                + "to ID@HOST:PORT:DIRECTORY-ID,... or KAFKA_CFG_CONTROLLER_QUORUM_VOTERS to ID@HOST:PORT,...");
        }

        clusterId ??= setup.NewClusterId
            ?? (IsSingleNode(config) ? StorageRandomUuidCommand.Next().ToString() : SharedClusterId);
        StorageFormat format = new(clusterId, Bootstrap.LatestProduction) { IsAutomatic = true };
        StorageFormatter.Format(storage, config, setup.Complete(format));
        return clusterId;
    }
}
