using KRaftSharp.Client.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace KRaftSharp.Client.Hosting;

/// <summary>The registration of a consumer without a key. It detects services that take each other's group.</summary>
/// <remarks>A second registration alone is no error: a test replaces the application's in this way.</remarks>
internal sealed class UnkeyedConsumer
{
    private readonly ServiceDescriptor _descriptor;
    private readonly Func<IServiceProvider, string?> _groupOf;
    private int _created;

    private UnkeyedConsumer(Type type, Func<IServiceProvider, object> create, Func<IServiceProvider, string?> groupOf)
    {
        _groupOf = groupOf;
        _descriptor = ServiceDescriptor.Transient(type, provider =>
        {
            Interlocked.Increment(ref _created);
            return create(provider);
        });
    }

    public static IServiceCollection Add<TConsumer>(
        IServiceCollection services, Func<IServiceProvider, TConsumer> create, Func<IServiceProvider, string?> groupOf)
        where TConsumer : class
    {
        UnkeyedConsumer registration = new(typeof(TConsumer), create, groupOf);
        services.Add(registration._descriptor);
        return services.AddSingleton(registration);
    }

    /// <summary>Runs after the hosted services are created.</summary>
    /// <exception cref="KafkaConfigException">Several of them got one group, and none got another.</exception>
    public static void Check(IServiceCollection services, IServiceProvider provider)
    {
        foreach (IGrouping<Type, UnkeyedConsumer> all in provider.GetServices<UnkeyedConsumer>()
            .Where(it => services.Contains(it._descriptor)).GroupBy(it => it._descriptor.ServiceType))
        {
            UnkeyedConsumer last = all.Last();
            foreach (UnkeyedConsumer unused in all.Where(it => it._created == 0 && last._created > 1))
            {
                if (unused.FindGroup(provider) is { } lost && last._groupOf(provider) is var taken && lost != taken)
                {
                    throw new KafkaConfigException(
                        $"{last._created} services got a {all.Key.Name} of group '{taken}', and none got one of group "
                        + $"'{lost}': without a key, the last registration serves all. Register each with a key and "
                        + "inject it with [FromKeyedServices], or use AddKafkaWorker");
                }
            }
        }
    }

    private string? FindGroup(IServiceProvider provider)
    {
        try
        {
            return _groupOf(provider);
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            return null; // a test has replaced this registration, and lacks its configuration
        }
    }
}
