using KRaftSharp.Client.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace KRaftSharp.Client.Hosting;

/// <summary>The steps that run when a host starts, before its first service does.</summary>
/// <remarks>Each step is registered as options that the host validates at its start. That way it runs early, and needs
/// no hosted service of its own.</remarks>
internal sealed class HostStart
{
    // The part of the host's ShutdownTimeout that is kept for the last commit, and for leaving the group.
    private static readonly TimeSpan CloseTime = TimeSpan.FromSeconds(5);

    /// <summary>Adds a step. An exception from it fails the start.</summary>
    public static IServiceCollection Add(IServiceCollection services, Action<IServiceProvider> step) =>
        services.AddOptions<HostStart>().Configure<IServiceProvider>((_, provider) => step(provider))
            .ValidateOnStart().Services;

    /// <summary>Adds the step that gives the consumer services the host's clock, stop signal and
    /// <see cref="SoloGate"/>, and finds conflicts among them.</summary>
    public static IServiceCollection PrepareServices(IServiceCollection services)
    {
        if (services.Any(descriptor => descriptor.ServiceType == typeof(HostStart)))
        {
            return services;
        }

        return Add(services.AddSingleton<HostStart>(), provider =>
        {
            IConsumerService[] consumers = [.. provider.GetServices<IHostedService>().OfType<IConsumerService>()];
            UnkeyedConsumer.Check(services, provider);
            CheckTopics(consumers);
            PrepareStop(consumers, provider);
            SoloGate solo = new(TimeProvider.System);
            Array.ForEach(consumers, consumer => consumer.State.Solo = solo);
            if (provider.GetService<TimeProvider>() is { } time && time != TimeProvider.System)
            {
                Array.ForEach(consumers, consumer => consumer.UseClock(time));
            }
        });
    }

    // Tells each service when its drain, the wait for its running handlers, must end. The host stops waiting for its
    // services at its ShutdownTimeout, and a worker that is still draining then would not commit its offsets.
    private static void PrepareStop(IConsumerService[] consumers, IServiceProvider provider)
    {
        CancellationToken stopping = provider.GetService<IHostApplicationLifetime>()?.ApplicationStopping ?? new();
        TimeSpan shutdown = provider.GetRequiredService<IOptions<HostOptions>>().Value.ShutdownTimeout;
        TimeSpan longestDrain = shutdown - (shutdown / 3 < CloseTime ? shutdown / 3 : CloseTime);
        CancellationTokenSource drainEnd = new();
        if (shutdown >= TimeSpan.Zero && shutdown.TotalMilliseconds < int.MaxValue)
        {
            stopping.Register(() => drainEnd.CancelAfter(longestDrain));
            foreach (IConsumerService consumer in consumers.Where(it => it.Plan?.DrainTimeout > longestDrain))
            {
                ServiceLogMessages.DrainTooLong(
                    consumer.State.Logger, consumer.Plan!.DrainTimeout, shutdown, longestDrain);
            }
        }

        Array.ForEach(consumers, it => (it.State.HostStopping, it.State.DrainEnd) = (stopping, drainEnd.Token));
    }

    // Refuses two different handlers that consume one topic in one group. Several instances of one handler are fine:
    // they share the partitions like several processes.
    private static void CheckTopics(IConsumerService[] consumers)
    {
        Dictionary<(string Servers, string Group, string Topic), Type> handlers = [];
        foreach (IConsumerService consumer in consumers)
        {
            foreach (string topic in consumer.Plan?.Topics ?? [])
            {
                string group = consumer.Plan!.Group;
                var key = (consumer.Plan.Servers, group, topic);
                if (!handlers.TryAdd(key, consumer.Handler) && handlers[key] != consumer.Handler)
                {
                    throw new KafkaConfigException(
                        $"{handlers[key].Name} and {consumer.Handler.Name} both consume topic '{topic}' in group "
                        + $"'{group}', so they would take each other's records. Of several registered "
                        + "ResilientConsumerOptions, every service gets the last. Give each worker its own group and "
                        + $"options with AddKafkaWorker<{consumer.Handler.Name}>");
                }
            }
        }
    }
}
