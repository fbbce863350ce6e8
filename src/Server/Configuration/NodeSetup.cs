using KRaftSharp.Broker.Config;
using KRaftSharp.Broker.Formatting;
using KRaftSharp.Protocol.Security;
using KRaftSharp.Server.Hosting;

namespace KRaftSharp.Server.Configuration;

/// <summary>A node's config, and the options for its first start that the environment adds.</summary>
internal sealed record NodeSetup(NodeConfig Config)
{
    /// <summary>Lines for the operator about variables that do not have the effect that they seem to have.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>True to format new directories at the start, false never to do so, null for the usual rule.</summary>
    public bool? FormatsItself { get; init; }

    /// <summary>The id for new directories. Unlike CLUSTER_ID, it need not match existing ones.</summary>
    public string? NewClusterId { get; init; }

    public IReadOnlyList<DynamicVoter>? InitialControllers { get; init; }

    /// <summary>The passwords of the first SCRAM users.</summary>
    public Dictionary<(ScramAlgorithm Algorithm, string Name), string> ScramUsers { get; init; } = [];

    /// <summary>Adds the first users, and the first voters unless the options or the config name them.</summary>
    public StorageFormat Complete(StorageFormat format)
    {
        bool takesVoters = InitialControllers is not null && Config is { IsController: true, Voters.Count: 0 }
            && format is { IsStandalone: false, HasNoInitialControllers: false, InitialControllers: null };
        if (takesVoters)
        {
            format = InitialControllers!.Any(voter => voter.Id == Config.NodeId)
                ? format with { InitialControllers = InitialControllers }
                : format with { HasNoInitialControllers = true };
        }

        return format with
        {
            Bootstrap =
            [
                .. format.Bootstrap,
                .. ScramUsers.Select(user => ScramArgument.Of(user.Key.Algorithm, user.Key.Name, user.Value)),
            ],
        };
    }
}
