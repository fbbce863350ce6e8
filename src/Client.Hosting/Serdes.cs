using KRaftSharp.Client.Configuration;
using KRaftSharp.Client.Serialization;
using Microsoft.Extensions.DependencyInjection;

namespace KRaftSharp.Client.Hosting;

/// <summary>Finds the serde of a type: a registered one, or a built-in one.</summary>
internal static class Serdes
{
    private static readonly object[] BuiltIn =
    [
        new Serde<string?>(Serializers.Utf8, Deserializers.Utf8),
        new Serde<byte[]?>(Serializers.Bytes, Deserializers.Bytes),
        new Serde<int>(Serializers.Int32, Deserializers.Int32),
        new Serde<long>(Serializers.Int64, Deserializers.Int64),
        new Serde<float>(Serializers.Single, Deserializers.Single),
        new Serde<double>(Serializers.Double, Deserializers.Double),
        new Serde<Guid>(Serializers.Guid, Deserializers.Guid),
    ];

    /// <exception cref="KafkaConfigException">There is none.</exception>
    public static Serde<T> Find<T>(IServiceProvider provider) =>
        provider.GetService<Serde<T>>() ?? BuiltIn.OfType<Serde<T>>().FirstOrDefault()
        ?? throw new KafkaConfigException(
            $"{typeof(T).Name} has no serializer. Call AddJsonSerde<{typeof(T).Name}>, or AddJsonSchemaSerde, "
            + $"AddProtobufSerde or AddAvroSerde for the schema registry, or register a Serde<{typeof(T).Name}>");
}
