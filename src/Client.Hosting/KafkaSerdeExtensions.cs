using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using KRaftSharp.Client.Configuration;
using KRaftSharp.Client.Producer;
using KRaftSharp.Client.Serialization;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace KRaftSharp.Client.Hosting;

/// <summary>Registers typed producers, and the formats of their types.</summary>
/// <remarks>Strings, byte arrays, numbers and GUIDs need no registration.</remarks>
public static class KafkaSerdeExtensions
{
    /// <summary>Registers a singleton <see cref="TopicProducer{TKey, TValue}"/> on the producer without a key, also
    /// as <see cref="ITopicProducer{TKey, TValue}"/>.
    /// If several topics have the same types, inject it with <c>[FromKeyedServices(TOPIC)]</c>.</summary>
    public static IServiceCollection AddTopicProducer<TKey, TValue>(this IServiceCollection services, string topic)
    {
        services.AddKeyedSingleton(topic, (provider, _) => new TopicProducer<TKey, TValue>(
            provider.GetService<KafkaProducer>() ?? throw new KafkaConfigException(
                $"The producer of topic '{topic}' has no cluster. Call AddKafka or AddKafkaProducer"),
            topic, Serdes.Find<TKey>(provider), Serdes.Find<TValue>(provider)));
        services.AddSingleton(provider => Only<TKey, TValue>(services, provider));
        services.TryAddKeyedSingleton<ITopicProducer<TKey, TValue>>(
            topic, (provider, key) => provider.GetRequiredKeyedService<TopicProducer<TKey, TValue>>(key));
        services.TryAddSingleton<ITopicProducer<TKey, TValue>>(
            provider => provider.GetRequiredService<TopicProducer<TKey, TValue>>());
        services.AddSingleton(provider => new SchemaCheck(
            topic, provider.GetRequiredKeyedService<TopicProducer<TKey, TValue>>(topic).PrepareAsync,
            TimeProvider.System));
        return HostStart.Add(
            services, provider => provider.GetRequiredKeyedService<TopicProducer<TKey, TValue>>(topic));
    }

    /// <summary>Makes producers and workers write and read a type as plain JSON, without a schema.</summary>
    public static IServiceCollection AddJsonSerde<T>(this IServiceCollection services, JsonTypeInfo<T> type) =>
        services.AddSingleton(new Serde<T>(Serializers.Json(type), Deserializers.Json(type)!));

    /// <inheritdoc cref="AddJsonSerde{T}(IServiceCollection, JsonTypeInfo{T})"/>
    [RequiresUnreferencedCode(JsonTypes.UsesReflection)]
    [RequiresDynamicCode(JsonTypes.UsesReflection)]
    public static IServiceCollection AddJsonSerde<T>(this IServiceCollection services, JsonSerializerOptions options) =>
        services.AddSingleton(new Serde<T>(Serializers.Json<T>(options), Deserializers.Json<T>(options)!));

    private static TopicProducer<TKey, TValue> Only<TKey, TValue>(
        IServiceCollection services, IServiceProvider provider)
    {
        object[] topics =
        [
            .. services.Where(it => it.ServiceType == typeof(TopicProducer<TKey, TValue>))
                .Select(it => it.ServiceKey).OfType<object>().Distinct(),
        ];
        return topics is [var only]
            ? provider.GetRequiredKeyedService<TopicProducer<TKey, TValue>>(only)
            : throw new InvalidOperationException(
                $"The topics {string.Join(" and ", topics)} both take {typeof(TValue).Name}. Choose one with "
                + $"[FromKeyedServices(\"{topics[0]}\")]");
    }
}
