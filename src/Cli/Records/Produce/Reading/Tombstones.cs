using KRaftSharp.Cli.Records.Schemas;
using KRaftSharp.Cli.Topics;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Producer;
using KRaftSharp.Operations.Search.Matching;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Schemas.Core;

namespace KRaftSharp.Cli.Records.Produce.Reading;

/// <summary>Makes the records of <c>produce --tombstone</c>: one for each stored form of the key, in each partition
/// that has it.</summary>
/// <param name="template">Has the key as the user gave it, and the partition if one is given.</param>
/// <param name="shown">The key as text, which also matches the stored keys that a search shows as this text. Null if
/// the user has given the exact bytes.</param>
internal sealed class Tombstones(ToolContext context, RemoteSchemas schemas, ProducerRecord template, ShownKey? shown)
{
    private const string Hint = "with --partition or --partitioner, the tombstone is sent without reading the topic";
    private const string SchemaHint = "--registry names the registry, and --key-format takes a number or bytes";

    private readonly KeyLookup _lookup = new(context, schemas, template.Key!.Value, shown);

    /// <summary>True to say where the key was found.</summary>
    public bool IsVerbose { get; init; }

    private string FormatHint => $"to delete it, add --key-format {string.Join(" or ", _lookup.OtherFormats)}";

    /// <exception cref="ToolException">No partition has the key, or one cannot be read.</exception>
    public async Task<ProducerRecord[]> FindAsync(CancellationToken cancellation)
    {
        FoundKey[] found = await ReadAsync(cancellation);
        if (found.Length > 0)
        {
            return RecordsFor(found);
        }

        if (_lookup.OtherFormats.Count > 0)
        {
            throw new ToolException("nothing was sent, because the key is not stored as this text", FormatHint);
        }

        string failure = $"nothing was sent, because topic '{template.Topic}' has no value for this key";
        throw _lookup.Undecoded is { } cause
            ? new ToolException($"{failure} among those that could be read: {cause}", SchemaHint)
            : new ToolException(failure, (await schemas.SubjectAsync(template.Topic, isKey: true)).Exists
                ? $"its keys have a schema; give the key as 'kraftsharp search {template.Topic} --format %k' prints it"
                : Hint);
    }

    /// <summary>Returns the tombstones if the user has chosen their partition. Only keys with a schema are looked up
    /// then, because a tombstone with their text would delete nothing.</summary>
    public async Task<ProducerRecord[]> PlaceAsync(CancellationToken cancellation)
    {
        if (shown is null || SchemaFrame.IsLikely(template.Key!.Value.Span, []))
        {
            return [template];
        }

        TopicSubject subject = await schemas.SubjectAsync(template.Topic, isKey: true);
        if (!subject.Exists)
        {
            if (_lookup.PossibleFormats.Any())
            {
                context.Warn(
                    "warning: the key is sent as text; if the topic's producers write it in binary, add --key-format "
                    + string.Join(" or ", _lookup.PossibleFormats));
            }

            return AsGiven(subject.IsKnown ? null : "the subject of the topic's keys could not be looked up");
        }

        try
        {
            return await ReadAsync(cancellation) is [_, ..] found ? RecordsFor(found) : AsGiven(_lookup.Undecoded);
        }
        catch (ToolException error) when (error.Error == ErrorCode.TopicAuthorizationFailed)
        {
            return AsGiven("you may not read the topic");
        }
    }

    /// <param name="doubt">The reason why the stored forms of the key are unknown, or null.</param>
    private ProducerRecord[] AsGiven(string? doubt)
    {
        WarnOfOtherForms(doubt);
        return [template];
    }

    private void WarnOfOtherForms(string? doubt)
    {
        // A large long begins like a schema id, so a topic with such keys gives no reason to speak of schemas.
        if (_lookup.OtherFormats.Count > 0)
        {
            context.Warn($"warning: the key is also stored in another format, and stays there; {FormatHint}");
        }
        else if (doubt is not null)
        {
            context.Warn($"warning: the key may also be stored with a schema, and stay: {doubt}");
        }
    }

    private async Task<FoundKey[]> ReadAsync(CancellationToken cancellation)
    {
        await using KafkaAdmin admin = context.Admin(warns: false);
        List<TopicPartition> partitions = await TopicLookup.PartitionsAsync(
            admin, [template.Partition is { } only ? $"{template.Topic}:{only}" : template.Topic], cancellation);
        try
        {
            return await _lookup.FindAsync(partitions, cancellation);
        }
        catch (KafkaException error)
        {
            throw new ToolException(
                $"nothing was sent, because the search for the key failed: {error.Message}", Hint, error.Code);
        }
    }

    /// <summary>Returns the found keys that the user means. Keys of several types can look alike, as customer 7 and
    /// order 7 do. In that case, only a key with exactly the bytes that the user gave is deleted.</summary>
    private FoundKey[] OfOneType(FoundKey[] found)
    {
        if (found.Select(one => one.TypeName).OfType<string>().Distinct().Count() < 2)
        {
            return found;
        }

        FoundKey[] exact = Array.FindAll(found, one => template.Key!.Value.Span.SequenceEqual(one.Bytes));
        string forms = string.Join(", ", found.Except(exact).Where(one => one.TypeName is not null)
            .Select(one => $"{one.TypeName} {Convert.ToHexStringLower(one.Bytes)}").Distinct());
        if (exact.Length == 0)
        {
            throw new ToolException(
                $"nothing was sent, because keys of several types look like this one: {forms}",
                "give the bytes of each one that you mean, with --key-format hex");
        }

        context.Warn($"warning: other keys look the same, and stay: {forms}");
        return exact;
    }

    private ProducerRecord[] RecordsFor(FoundKey[] found)
    {
        found = OfOneType(found);
        int forms = found.DistinctBy(one => Convert.ToHexString(one.Bytes)).Count();
        if (IsVerbose)
        {
            string places = string.Join(" and ", found.Select(one => one.Partition).Distinct());
            context.Warn($"found the key in partition {places}" + (forms > 1 ? $", in {forms} stored forms" : ""));
        }

        WarnOfOtherForms(_lookup.Undecoded);
        return Array.ConvertAll(found, one => template with
        {
            Partition = one.Partition,
            Key = one.Bytes,
            Headers = one.IdHeader.Length == 0
                ? template.Headers
                : [.. template.Headers ?? [], new RecordHeader(SchemaIdHeader.Name(true).ToArray(), one.IdHeader)],
        });
    }
}
