using KRaftSharp.Client.Configuration;
using KRaftSharp.Client.Serialization;
using MessagePack;
using Microsoft.Extensions.DependencyInjection;

namespace KRaftSharp.Client.MessagePack;

/// <summary>Registers MessagePack as the format of a type, for the typed producers and the workers of a host.</summary>
public static class MessagePackServiceExtensions
{
    /// <summary>Makes producers and workers write and read a type as MessagePack, without a schema.</summary>
    /// <param name="options">For writing and reading. The default is <see cref="MessagePackSerdes.Untrusted"/>.
    /// Derive your own options from that default, to keep its limits for untrusted input.</param>
    /// <exception cref="KafkaConfigException">The options have no formatter for the type.</exception>
    public static IServiceCollection AddMessagePackSerde<T>(
        this IServiceCollection services, MessagePackSerializerOptions? options = null)
    {
        options ??= MessagePackSerdes.Untrusted;
        RequireFormatter<T>(options);
        return services.AddSingleton(
            new Serde<T>(MessagePackSerdes.Serializer<T>(options), MessagePackSerdes.Deserializer<T>(options)!));
    }

    // Without a formatter, a worker would take each record of its topic for invalid, and make it a dead letter.
    private static void RequireFormatter<T>(MessagePackSerializerOptions options)
    {
        try
        {
            options.Resolver.GetFormatterWithVerify<T>();
        }
        catch (Exception error) when (error.GetBaseException() is MessagePackSerializationException)
        {
            throw new KafkaConfigException(
                $"MessagePack cannot serialize {typeof(T).Name}. Make the type public, and give it "
                + "[MessagePackObject] and a [Key] on each member, or pass options with a resolver for it",
                error);
        }
    }
}
