using KRaftSharp.Broker.Config;
using KRaftSharp.Client;
using KRaftSharp.Client.Configuration;
using KRaftSharp.Mirror.Commands;
using KRaftSharp.Mirror.Connections;
using KRaftSharp.Mirror.Sources;
using KRaftSharp.Protocol.Properties;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Mirror;

/// <summary>Turns stored logins into client options, with the providers of this node's static config.</summary>
internal sealed class MirrorLogins(NodeConfig config, Func<IConfigSources> newSources)
{
    /// <inheritdoc cref="SourceOptions.Runtime"/>
    public ClientRuntime? Runtime { get; init; }

    /// <exception cref="ArgumentException">The login is invalid.</exception>
    /// <exception cref="InvalidDataException">The login is malformed.</exception>
    public SourceOptions Read(string servers, byte[] login)
    {
        SourceLogin decoded = MirrorJson.Decode(login, MirrorJson.Default.SourceLogin);
        SourceOptions options = new(servers, decoded, config.Providers, newSources()) { Runtime = Runtime };
        if (options.Client.Sasl is { IsIam: true } && !config.GetBool(OwnConfigs.MirrorIam))
        {
            // The user who creates a mirror chooses its address, and that server would receive a token of the brokers'
            // own AWS identity. So an operator must allow it.
            options.Dispose();
            throw new KafkaConfigException(
                $"IAM authentication uses the brokers' own AWS identity. Start each with {OwnConfigs.MirrorIam}=true");
        }

        return options;
    }

    /// <summary>Returns the connections for the node's partition leaders.</summary>
    /// <param name="wrap">Adds the faults of a test cluster.</param>
    public MirrorSourceFactory SourcesOn(TimeProvider time, Func<ITransport, ITransport> wrap) =>
        (mirror, login) => new SourceTransport(() => Read(mirror.Servers, login), time, wrap);
}
