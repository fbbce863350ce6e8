using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Producer;
using KRaftSharp.Client.Sharing;
using Microsoft.Extensions.DependencyInjection;
using static KRaftSharp.Client.Hosting.HostLoggers;

namespace KRaftSharp.Client.Hosting;

/// <summary>Registers the clients for dependency injection.</summary>
/// <remarks>
/// <code>
/// builder.Services.AddKafkaProducer(_ => new() { BootstrapServers = "127.0.0.1:19092" });
/// builder.Services.AddKafkaProducer("audit", _ => new() { BootstrapServers = "10.0.0.7:9092", Acks = Acks.Leader });
/// </code>
/// A client is created on first use, logs to the host and is disposed with the container. Inject a keyed one with
/// <c>[FromKeyedServices("audit")]</c>.
/// </remarks>
public static class KafkaServiceCollectionExtensions
{
    /// <summary>Registers a singleton producer.</summary>
    public static IServiceCollection AddKafkaProducer(
        this IServiceCollection services, Func<IServiceProvider, ProducerOptions> options) =>
        HostStart.PrepareServices(services)
            .AddSingleton(provider => KafkaProducer.Create(Logged(options(provider), provider)));

    /// <summary>Registers a keyed singleton producer.</summary>
    public static IServiceCollection AddKafkaProducer(
        this IServiceCollection services, object key, Func<IServiceProvider, ProducerOptions> options) =>
        HostStart.PrepareServices(services).AddKeyedSingleton(
            key, (provider, _) => KafkaProducer.Create(Logged(options(provider), provider)));

    /// <summary>Registers a consumer. It is transient, because consumers are not thread-safe.</summary>
    /// <remarks>Services with different groups need keys. Otherwise the host does not start.</remarks>
    public static IServiceCollection AddKafkaConsumer(
        this IServiceCollection services, Func<IServiceProvider, ConsumerOptions> options) =>
        UnkeyedConsumer.Add(
            HostStart.PrepareServices(services), provider => KafkaConsumer.Create(Logged(options(provider), provider)),
            provider => options(provider).GroupId);

    /// <summary>Registers a keyed transient consumer.</summary>
    public static IServiceCollection AddKafkaConsumer(
        this IServiceCollection services, object key, Func<IServiceProvider, ConsumerOptions> options) =>
        HostStart.PrepareServices(services).AddKeyedTransient(
            key, (provider, _) => KafkaConsumer.Create(Logged(options(provider), provider)));

    /// <summary>Registers a share consumer. It is transient, because consumers are not thread-safe.</summary>
    public static IServiceCollection AddKafkaShareConsumer(
        this IServiceCollection services, Func<IServiceProvider, ShareConsumerOptions> options) =>
        UnkeyedConsumer.Add(
            HostStart.PrepareServices(services),
            provider => KafkaShareConsumer.Create(Logged(options(provider), provider)),
            provider => options(provider).GroupId);

    /// <summary>Registers a keyed transient share consumer.</summary>
    public static IServiceCollection AddKafkaShareConsumer(
        this IServiceCollection services, object key, Func<IServiceProvider, ShareConsumerOptions> options) =>
        services.AddKeyedTransient(
            key, (provider, _) => KafkaShareConsumer.Create(Logged(options(provider), provider)));

    /// <summary>Registers a singleton admin client.</summary>
    public static IServiceCollection AddKafkaAdmin(
        this IServiceCollection services, Func<IServiceProvider, AdminOptions> options) =>
        services.AddSingleton(provider => KafkaAdmin.Create(Logged(options(provider), provider)));

    /// <summary>Registers a keyed singleton admin client.</summary>
    public static IServiceCollection AddKafkaAdmin(
        this IServiceCollection services, object key, Func<IServiceProvider, AdminOptions> options) =>
        services.AddKeyedSingleton(key, (provider, _) => KafkaAdmin.Create(Logged(options(provider), provider)));
}
