using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Avro.Specific;
using Google.Protobuf;
using KRaftSharp.Client.Configuration;
using KRaftSharp.Client.Serialization;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace KRaftSharp.Client.SchemaRegistry;

/// <summary>Registers a registry's client, and the types that typed producers and workers write and read through it.
/// </summary>
/// <remarks>The host's start validates the options, but does not call the registry. A producer registers its schema at
/// its first send, or earlier for the health check of KRaftSharp.Client.Hosting.</remarks>
public static class SchemaRegistryServiceExtensions
{
    /// <summary>Registers a singleton client.</summary>
    /// <param name="connectionName">The name of the connection string with the URLs, and of the section with the other
    /// options.</param>
    public static IServiceCollection AddSchemaRegistry(this IServiceCollection services, string connectionName) =>
        AddSection(services, provider =>
        {
            IConfiguration configuration = provider.GetRequiredService<IConfiguration>();
            return new(
                configuration.GetSection(connectionName),
                configuration.GetSection($"ConnectionStrings:{connectionName}"));
        });

    /// <summary>Registers a singleton client from a section that also has the URLs.</summary>
    public static IServiceCollection AddSchemaRegistry(this IServiceCollection services, IConfiguration section) =>
        AddSection(services, _ => new(section, connectionString: null));

    /// <summary>Registers a singleton client with options from code.</summary>
    public static IServiceCollection AddSchemaRegistry(
        this IServiceCollection services, Func<IServiceProvider, SchemaRegistryOptions> options) =>
        services.AddSingleton(provider => new SchemaRegistryClient(options(provider)))
            .AddOptions<StartCheck>().Configure<IServiceProvider>(Check).ValidateOnStart().Services;

    /// <summary>Writes and reads a type as JSON, with a schema that is derived from it.</summary>
    public static IServiceCollection AddJsonSchemaSerde<T>(this IServiceCollection services, JsonTypeInfo<T> type) =>
        services.AddRegistrySerde(
            (registry, options) => JsonSchemaSerdes.SerializerAsync(registry, options, type),
            registry => JsonSchemaSerdes.Deserializer(registry, type));

    /// <inheritdoc cref="AddJsonSchemaSerde{T}(IServiceCollection, JsonTypeInfo{T})"/>
    [RequiresUnreferencedCode(JsonTypes.UsesReflection)]
    [RequiresDynamicCode(JsonTypes.UsesReflection)]
    public static IServiceCollection AddJsonSchemaSerde<T>(
        this IServiceCollection services, JsonSerializerOptions options) =>
        services.AddJsonSchemaSerde(JsonTypes.Of<T>(options));

    /// <summary>Writes and reads a class that protoc has generated.</summary>
    public static IServiceCollection AddProtobufSerde<T>(this IServiceCollection services)
        where T : class, IMessage<T>, new() => services.AddRegistrySerde(
            (registry, options) => ProtobufSerdes.SerializerAsync<T>(registry, options),
            registry => ProtobufSerdes.Deserializer(registry, new MessageParser<T>(() => new T())));

    /// <summary>Writes and reads a class that Apache.Avro has generated.</summary>
    [RequiresUnreferencedCode("Apache.Avro uses reflection.")]
    public static IServiceCollection AddAvroSerde<T>(this IServiceCollection services)
        where T : ISpecificRecord, new() => services.AddRegistrySerde(
            (registry, options) => AvroSerdes.SerializerAsync<T>(registry, options), AvroSerdes.Deserializer<T>);

    /// <summary>Writes and reads a type with any serializer of this package, for example with a schema of your own.
    /// </summary>
    /// <param name="serializer">Called at the first send to a topic, with the configured options.</param>
    public static IServiceCollection AddRegistrySerde<T>(
        this IServiceCollection services,
        Func<SchemaRegistryClient, SchemaSerializerOptions, Task<SchemaSerializer<T?>>> serializer,
        Func<SchemaRegistryClient, SchemaDeserializer<T>> deserializer) => services.AddSingleton(provider =>
        {
            SchemaRegistryClient registry = provider.GetService<SchemaRegistryClient>()
                ?? throw new KafkaConfigException($"{typeof(T).Name} needs a schema registry. Call AddSchemaRegistry");
            SchemaSerializerOptions shared = provider.GetService<RegistrySection>()?.ReadSerializer() ?? new("");
            return new Serde<T?>(
                async (topic, isKey) =>
                {
                    SchemaSerializer<T?> created = await serializer(
                        registry, shared with { Topic = topic, IsKey = isKey }).ConfigureAwait(false);
                    return (created, created.Headers);
                },
                deserializer(registry));
        });

    private static IServiceCollection AddSection(
        IServiceCollection services, Func<IServiceProvider, RegistrySection> section) =>
        services.AddSingleton(section)
            .AddSchemaRegistry(provider => provider.GetRequiredService<RegistrySection>().ReadClient());

    private static void Check(StartCheck start, IServiceProvider provider)
    {
        provider.GetRequiredService<SchemaRegistryClient>();
        provider.GetService<RegistrySection>()?.ReadSerializer();
    }

    private sealed class StartCheck;
}
