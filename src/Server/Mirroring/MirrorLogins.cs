using KRaftSharp.Broker.Config;
using KRaftSharp.Broker.Mirroring.Sources;
using KRaftSharp.Client;
using KRaftSharp.Protocol.Properties;
using KRaftSharp.Quorum.Transport;
using KRaftSharp.Server.Mirroring.Commands;
using KRaftSharp.Server.Mirroring.Source;

namespace KRaftSharp.Server.Mirroring;

/// <summary>Turns stored logins into client options, with the providers of this node's static config.</summary>
internal sealed class MirrorLogins(NodeConfig config, Func<IConfigSources> newSources)
{
    /// <inheritdoc cref="SourceOptions.Runtime"/>
    public ClientRuntime? Runtime { get; init; }

    /// <exception cref="ArgumentException">The login is invalid.</exception>
    /// <exception cref="InvalidDataException">The login is malformed.</exception>
    public SourceOptions Read(string servers, byte[] login) =>
        new(servers, MirrorJson.Decode(login, MirrorJson.Default.SourceLogin), config.Providers, newSources())
        {
            Runtime = Runtime,
        };

    /// <summary>Returns the connections for the node's partition leaders.</summary>
    /// <param name="wrap">Adds the faults of a test cluster.</param>
    public MirrorSourceFactory SourcesOn(TimeProvider time, Func<ITransport, ITransport> wrap) =>
        (mirror, login) => new SourceTransport(() => Read(mirror.Servers, login), time, wrap);
}
