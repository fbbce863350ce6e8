using System.CommandLine;
using System.Text;
using KRaftSharp.Cli.Output;
using KRaftSharp.Cli.Records.Produce.Target;
using KRaftSharp.Cli.Records.Schemas;
using KRaftSharp.Cli.Subjects;
using KRaftSharp.Cli.Topics;
using KRaftSharp.Client.Metadata;
using KRaftSharp.Client.Producer;
using KRaftSharp.Operations;
using KRaftSharp.Protocol;

namespace KRaftSharp.Cli.Partitions;

/// <summary><c>partitions for-key</c>: shows where each of the two usual hashes would place a key.</summary>
internal static class KeyCommand
{
    public static Command Create(ClusterOptions options)
    {
        Argument<string> name = new("topic") { Description = "Topic name" };
        Argument<string> key = new("key") { Description = "The key, which need not be in the topic" };
        Option<string?> format = new("--key-format")
        {
            Description = $"string, schema (by the topic's subject for keys), {string.Join(", ", PlainFormat.Names)} "
                + "(default: schema if the topic's keys have one; else string)",
            HelpName = "format",
        };
        format.AcceptOnlyFromAmong(["string", "schema", .. PlainFormat.Names]);
        name.CompleteWith(Completions.Topics(options));
        RegistryOption registry = new();
        Command command = new("for-key", "Show the partition that producers choose for a key")
        {
            name, key, format, registry.Url,
        };
        return command.Run(options, async (context, admin, cancellation) =>
        {
            byte[] bytes = PlainFormat.Find(context.Value(format)) is { } plain
                ? RecordInput.ToBytes(plain, context.Required(key))
                : Encoding.UTF8.GetBytes(context.Required(key));
            TopicView topic = (await TopicLookup.FindAsync(admin, [context.Required(name)], cancellation))[0];
            using RemoteSchemas schemas = new(context, registry, cancellation);
            RemoteForms forms = new(context, admin, topic, schemas, context.DetailTimeout, cancellation);
            NewestRecords newest = await forms.Newest;
            TopicForm form = context.IsGiven(format)
                ? await forms.DecideAsync(isKey: true, newest, subject: null)
                : await FindFormAsync(context, forms, newest, topic.Name);
            bytes = context.Value(format) switch
            {
                "schema" => Encode(context, await SchemaEncoders.RequireKeySchemaAsync(schemas, topic.Name), bytes),
                null when form.BeginsWithId(newest) => await TryEncodeAsync(context, schemas, form, bytes),
                _ => bytes,
            };
            if (form.Mismatch(TopicForm.FormOf(bytes, [])) is { } mismatch)
            {
                context.Warn($"warning: {mismatch} Producers hash the stored bytes, so their partition can be another "
                    + "one. Give the form of their keys with --key-format.");
            }

            int? byCrc = new Crc32Partitioner().Choose(new() { Topic = topic.Name, Key = bytes }, topic);
            Report report = new("partitioner", "partition", "default of");
            report.Add("murmur2", Murmur2.PartitionOf(bytes, topic.Partitions.Count), "Java, KRaftSharp");
            report.Add("crc32", Cell.Known(byCrc ?? -1), "librdkafka, Confluent.Kafka");
            context.Screen.Show(report);
        });
    }

    /// <summary>Finds the form for a user who has chosen none, and warns of each fact that stays unknown.</summary>
    private static async Task<TopicForm> FindFormAsync(
        ToolContext context, RemoteForms forms, NewestRecords newest, string topic)
    {
        IReadOnlyList<PartForm> keys = newest.FormsOf(isKey: true);
        if (keys.Count == 0 && await forms.HasMissedRecordsAsync())
        {
            context.Warn($"warning: the newest keys of topic '{topic}' could not be read, so their form is unknown. "
                + "If they are not text, give their form with --key-format.");
        }

        // The registry can hang, so the command asks it only if the subject can change the hashed bytes.
        bool canHaveId =
            keys.Contains(PartForm.IdInFront) || TopicForm.IsEnforced(await forms.ValidationAsync(), isKey: true);
        TopicSubject? subject = canHaveId ? await forms.SubjectAsync(isKey: true) : null;
        if (subject is { IsKnown: false })
        {
            context.Warn("warning: the text is hashed, because the schema registry gave no answer about the keys of "
                + $"topic '{topic}'. If they have a schema, use --key-format schema.");
        }

        return await forms.DecideAsync(isKey: true, newest, subject);
    }

    private static byte[] Encode(ToolContext context, LoadedSchema schema, byte[] text)
    {
        byte[] bytes = SchemaEncoders.OfKeys(schema)(text).ToArray();
        if (schema.Registered.Version > 1)
        {
            context.Warn($"warning: The key has the schema id of version {schema.Registered.Version} of subject "
                + $"'{schema.Registered.Subject}'. A key that was written by an earlier version has other bytes, and "
                + "can be in another partition. 'kraftsharp search TOPIC --key KEY --format %p' shows where it is.");
        }

        return bytes;
    }

    /// <summary>The user has not asked for the schema, so a key that cannot be encoded stays text.</summary>
    private static async Task<byte[]> TryEncodeAsync(
        ToolContext context, RemoteSchemas schemas, TopicForm form, byte[] text)
    {
        try
        {
            LoadedSchema schema = await SchemaEncoders.RequireKeySchemaAsync(schemas, form.Topic);
            byte[] bytes = SchemaEncoders.RefusalToGuess(schema, isKey: true) is { } refusal
                ? throw refusal
                : Encode(context, schema, text);
            context.Warn($"the key is encoded by the latest version of subject '{form.Subject}'; --key-format string "
                + "hashes its text");
            return bytes;
        }
        catch (Exception error) when (error is FormatException || RemoteSchemas.IsFailure(error))
        {
            context.Warn($"warning: the text is hashed, because subject '{form.Subject}' fails: {error.Message}");
            return text;
        }
    }
}
