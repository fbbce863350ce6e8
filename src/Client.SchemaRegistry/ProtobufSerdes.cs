using Google.Protobuf;
using Google.Protobuf.Reflection;
using KRaftSharp.Schemas.Protobuf;

namespace KRaftSharp.Client.SchemaRegistry;

/// <summary>Serializers for classes that protoc has generated.</summary>
public static class ProtobufSerdes
{
    /// <summary>Creates a serializer. Each imported file gets a subject with its path as the name.</summary>
    public static async Task<SchemaSerializer<T?>> SerializerAsync<T>(
        SchemaRegistryClient registry, SchemaSerializerOptions options, CancellationToken cancellation = default)
        where T : class, IMessage<T>, new()
    {
        MessageDescriptor message = new T().Descriptor;
        Dictionary<string, SchemaReference> imported = [];
        RegisteredSchema registered = await ResolveAsync(options.SubjectOf(message.FullName), message.File)
            .ConfigureAwait(false);

        // A record names its message by indexes into the schema that the registry stores. They can differ from those of
        // the generated class, because normalization removes the messages of map entries.
        var stored = (ParsedProtobuf)await registry.ParseAsync(registered.Schema, registered.Subject, cancellation)
            .ConfigureAwait(false);
        return new(registered, options, stored.PathOf(message.FullName), (value, output) => value!.WriteTo(output));

        async Task<RegisteredSchema> ResolveAsync(string subject, FileDescriptor file)
        {
            List<FileDescriptor> imports = [.. file.Dependencies.Where(import => !ProtoPool.IsBuiltIn(import.Name))];
            foreach (FileDescriptor import in imports.Where(import => !imported.ContainsKey(import.Name)))
            {
                RegisteredSchema found = await ResolveAsync(import.Name, import).ConfigureAwait(false);
                found = found.Version > 0 ? found : await registry
                    .LookUpAsync(import.Name, found.Schema, options.Normalize, cancellation).ConfigureAwait(false);
                imported[import.Name] = new SchemaReference(import.Name, import.Name, found.Version);
            }

            SchemaDefinition schema = new(SchemaType.Protobuf, file.SerializedData.ToBase64())
            {
                References = imports.ConvertAll(import => imported[import.Name]),
            };
            return await registry.ResolveAsync(subject, schema, options, cancellation).ConfigureAwait(false);
        }
    }

    /// <summary>Creates a deserializer. A record of another message throws <see cref="FormatException"/>.</summary>
    public static SchemaDeserializer<T> Deserializer<T>(SchemaRegistryClient registry, MessageParser<T> parser)
        where T : IMessage<T> => new(registry, SchemaType.Protobuf, parsed =>
        {
            var schema = (ParsedProtobuf)parsed;
            MessageDescriptor message = parser.ParseFrom(ByteString.Empty).Descriptor;
            int[][] paths = schema.PathsOf(message.FullName, PathOf(message));
            return (payload, path) => Contains(paths, path)
                ? parser.ParseFrom(payload.Span)
                : throw new FormatException(
                    $"the data is a message of type {schema.MessageAt(path).FullName[1..]}, not {message.FullName}");
        });

    private static int[] PathOf(MessageDescriptor? message) =>
        message is null ? [] : [.. PathOf(message.ContainingType), message.Index];

    private static bool Contains(int[][] paths, int[] wanted)
    {
        foreach (int[] path in paths)
        {
            if (path.AsSpan().SequenceEqual(wanted))
            {
                return true;
            }
        }

        return false;
    }
}
