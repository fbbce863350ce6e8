using KRaftSharp.Client.Configuration;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace KRaftSharp.Client.Hosting.Sections;

/// <summary>The configuration that <c>AddKafka</c> has registered.</summary>
/// <param name="ConnectionString">An entry that overrides the section's bootstrap servers if it has a value.</param>
internal sealed record DefaultCluster(IConfiguration Section, IConfigurationSection? ConnectionString)
{
    public static DefaultCluster Of(IServiceProvider provider) => provider.GetService<DefaultCluster>()
        ?? throw new KafkaConfigException("No cluster is registered. Call AddKafka");

    /// <summary>Collects the options of a client from the default cluster and then from its own section.</summary>
    /// <remarks>A section with bootstrap servers inherits nothing, so that a login never reaches another cluster.
    /// </remarks>
    /// <param name="subsection">The kind of client, such as <see cref="ClientSections.Producer"/>.</param>
    /// <exception cref="KafkaConfigException">A value is invalid, or the bootstrap servers are missing.</exception>
    public static ClientSections Read(
        IServiceProvider provider, string subsection, Func<ClientSections, ClientSections> addOwn)
    {
        ILoggerFactory loggers = provider.GetService<ILoggerFactory>() ?? NullLoggerFactory.Instance;
        ClientSections sections = addOwn(new(loggers));
        if (sections.HasServers || provider.GetService<DefaultCluster>() is not { } cluster)
        {
            return sections;
        }

        sections = addOwn(new ClientSections(loggers).AddShared(cluster.Section, subsection));
        if (cluster.ConnectionString is { Value: { Length: > 0 } servers } entry)
        {
            sections.Set(OptionNames.Servers, servers, entry);
        }

        string other = cluster.ConnectionString is null ? "" : $"{cluster.ConnectionString.Path} or ";
        return sections.HasServers ? sections : throw new KafkaConfigException(
            $"Set {other}{SectionValues.PathOf(cluster.Section)}:BootstrapServers to the brokers, as host:port");
    }
}
