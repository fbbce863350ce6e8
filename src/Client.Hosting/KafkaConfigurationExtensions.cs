using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Hosting.Sections;
using KRaftSharp.Client.Producer;
using KRaftSharp.Client.Sharing;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace KRaftSharp.Client.Hosting;

/// <summary>Registers the clients with options from the configuration. The host's start validates them.</summary>
/// <remarks>A section takes the names of our options, of Confluent.Kafka's, and Kafka's keys. Its subsections
/// <c>Producer</c>, <c>Consumer</c>, <c>ShareConsumer</c> and <c>Admin</c> apply to one kind of client. A section
/// without bootstrap servers adds to that of <c>AddKafka</c>.</remarks>
public static class KafkaConfigurationExtensions
{
    /// <summary>Registers the default cluster: one of each client, and the connection of the workers.</summary>
    /// <param name="connectionName">The name of the connection string with the bootstrap servers, and of the section
    /// with the other options.</param>
    public static IServiceCollection AddKafka(this IServiceCollection services, string connectionName) =>
        AddCluster(services, provider =>
        {
            IConfiguration configuration = provider.GetRequiredService<IConfiguration>();
            return new(
                configuration.GetSection(connectionName),
                configuration.GetSection($"ConnectionStrings:{connectionName}"));
        });

    /// <summary>Registers the default cluster from a section that also has the bootstrap servers.</summary>
    public static IServiceCollection AddKafka(this IServiceCollection services, IConfiguration section) =>
        AddCluster(services, _ => new(section, ConnectionString: null));

    /// <summary>Registers a singleton producer.</summary>
    public static IServiceCollection AddKafkaProducer(this IServiceCollection services, IConfiguration section) =>
        services.AddKafkaProducer(Checked(services, section, ClientSections.Producer, it => it.ToProducer()));

    /// <summary>Registers a keyed singleton producer.</summary>
    public static IServiceCollection AddKafkaProducer(
        this IServiceCollection services, object key, IConfiguration section) =>
        services.AddKafkaProducer(key, Checked(services, section, ClientSections.Producer, it => it.ToProducer()));

    /// <summary>Registers a transient consumer.</summary>
    public static IServiceCollection AddKafkaConsumer(this IServiceCollection services, IConfiguration section) =>
        services.AddKafkaConsumer(Checked(services, section, ClientSections.Consumer, it => it.ToConsumer()));

    /// <summary>Registers a keyed transient consumer.</summary>
    public static IServiceCollection AddKafkaConsumer(
        this IServiceCollection services, object key, IConfiguration section) =>
        services.AddKafkaConsumer(key, Checked(services, section, ClientSections.Consumer, it => it.ToConsumer()));

    /// <summary>Registers a transient share consumer.</summary>
    public static IServiceCollection AddKafkaShareConsumer(this IServiceCollection services, IConfiguration section) =>
        services.AddKafkaShareConsumer(
            Checked(services, section, ClientSections.ShareConsumer, it => it.ToShareConsumer()));

    /// <summary>Registers a keyed transient share consumer.</summary>
    public static IServiceCollection AddKafkaShareConsumer(
        this IServiceCollection services, object key, IConfiguration section) =>
        services.AddKafkaShareConsumer(
            key, Checked(services, section, ClientSections.ShareConsumer, it => it.ToShareConsumer()));

    /// <summary>Registers a singleton admin client.</summary>
    public static IServiceCollection AddKafkaAdmin(this IServiceCollection services, IConfiguration section) =>
        services.AddKafkaAdmin(Checked(services, section, ClientSections.Admin, it => it.ToAdmin()));

    /// <summary>Registers a keyed singleton admin client.</summary>
    public static IServiceCollection AddKafkaAdmin(
        this IServiceCollection services, object key, IConfiguration section) =>
        services.AddKafkaAdmin(key, Checked(services, section, ClientSections.Admin, it => it.ToAdmin()));

    private static Func<IServiceProvider, T> Checked<T>(
        IServiceCollection services, IConfiguration section, string subsection, Func<ClientSections, T> convert)
    {
        HostStart.Add(services, provider => Read(provider));
        return Read;

        T Read(IServiceProvider provider) =>
            convert(DefaultCluster.Read(provider, subsection, sections => sections.AddShared(section, subsection)));
    }

    private static IServiceCollection AddCluster(
        IServiceCollection services, Func<IServiceProvider, DefaultCluster> cluster)
    {
        // A client that the application registers itself wins, whichever call comes first.
        services.TryAddSingleton(
            provider => KafkaProducer.Create(Defaults(provider, ClientSections.Producer).ToProducer()));
        services.TryAddSingleton(provider => KafkaAdmin.Create(Defaults(provider, ClientSections.Admin).ToAdmin()));
        services.TryAddTransient(
            provider => KafkaShareConsumer.Create(Defaults(provider, ClientSections.ShareConsumer).ToShareConsumer()));
        if (!services.Any(it => it.ServiceType == typeof(KafkaConsumer) && !it.IsKeyedService))
        {
            services.AddKafkaConsumer(provider => Defaults(provider, ClientSections.Consumer).ToConsumer());
        }

        return HostStart.PrepareServices(HostStart.Add(services.AddSingleton(cluster), CheckCluster));
    }

    private static ClientSections Defaults(IServiceProvider provider, string subsection) =>
        DefaultCluster.Read(provider, subsection, sections => sections);

    private static void CheckCluster(IServiceProvider provider)
    {
        IConfiguration section = DefaultCluster.Of(provider).Section;
        Defaults(provider, ClientSections.Producer).ToProducer();
        Defaults(provider, ClientSections.Consumer).ToConsumer();
        Defaults(provider, ClientSections.Admin).ToAdmin();
        if (section.GetSection(ClientSections.ShareConsumer).Exists())
        {
            // The section need not name a group, because each queue worker adds its own. A placeholder lets the other
            // options be validated.
            ClientSections shared = Defaults(provider, ClientSections.ShareConsumer);
            shared.Set(OptionNames.Group, "any", source: null);
            shared.ToShareConsumer();
        }

        KafkaWorkerExtensions.CheckNames(provider, section.GetSection(ClientSections.Workers));
    }
}
