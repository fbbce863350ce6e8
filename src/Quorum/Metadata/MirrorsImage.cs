using System.Buffers.Binary;
using System.Collections.Immutable;
using System.Text;
using KRaftSharp.Log;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Quorum.Metadata;

/// <summary>The mirrors, and the topics that mirrors and restores have created.</summary>
/// <remarks>Their records are configs (<see cref="MirrorKeys"/>), but no part of <see cref="ConfigsImage"/>. So no
/// request for configs shows, changes or resets them.</remarks>
public sealed record MirrorsImage
{
    public static MirrorsImage Empty { get; } = new();

    public ImmutableSortedDictionary<string, MirrorDefinition> Definitions { get; private init; } =
        ImmutableSortedDictionary.Create<string, MirrorDefinition>(StringComparer.Ordinal);

    /// <summary>The topics by their id in this cluster.</summary>
    public ImmutableSortedDictionary<Uuid, CopiedTopic> Topics { get; private init; } =
        ImmutableSortedDictionary<Uuid, CopiedTopic>.Empty;

    /// <summary>All keys with their stored values, including the logins.</summary>
    internal ImmutableSortedDictionary<string, string> Values { get; private init; } =
        ImmutableSortedDictionary.Create<string, string>(StringComparer.Ordinal);

    /// <summary>Returns the state of a topic that admits no producer, or null.</summary>
    public CopiedTopic? Closed(Uuid topicId) =>
        Topics.TryGetValue(topicId, out CopiedTopic? topic) && topic.IsClosed ? topic : null;

    /// <summary>Returns the message for POLICY_VIOLATION if a topic admits no producer, or null.</summary>
    public string? CheckWritable(Uuid topicId, string name) => Closed(topicId)?.Owner switch
    {
        null => null,
        { IsRestore: true } => $"Topic {name} is being restored. It is writable when 'kraftsharp restore' has "
            + "finished; if that was interrupted, run it again.",
        var mirror => $"Topic {name} is a read-only copy that {mirror} writes. Write to the source, or run "
            + $"'kraftsharp mirror promote {mirror.Name}'.",
    };

    /// <summary>Returns the names of the topics that were closed in an earlier image, and are not now.</summary>
    public IEnumerable<string> OpenedSince(MetadataImage before) => ReferenceEquals(before.Mirrors.Topics, Topics)
        ? []
        : Opened(before);

    /// <summary>Returns null until the partition's leader has had a response from the source.</summary>
    public CopiedPartitionData? Partition(Uuid topicId, int index) =>
        MirrorKeys.Decode(Values.GetValueOrDefault(MirrorKeys.Partition(topicId, index)), new CopiedPartitionData());

    /// <summary>Returns the stored notes on records that a topic lacks. They do not include the losses that its
    /// <see cref="CopiedTopic"/> counts.</summary>
    public List<Lack> StoredLacks(Uuid topicId) =>
        LackList.Decode(MirrorKeys.BytesOf(Values.GetValueOrDefault(MirrorKeys.Lacks + topicId, "")));

    /// <summary>Returns the number that is added to the producer ids of a copied topic.</summary>
    public long ProducerIdShift(Uuid topicId) =>
        BinaryPrimitives.TryReadInt64BigEndian(
            MirrorKeys.BytesOf(Values.GetValueOrDefault(MirrorKeys.Shift + topicId, "")), out long shift)
            ? shift
            : ForeignBatches.CommonShift;

    /// <summary>Returns the secret with which a mirror logs in to its source.</summary>
    public byte[] LoginOf(string mirror)
    {
        List<byte> login = [];
        for (int part = 0; Values.TryGetValue(MirrorKeys.Login(mirror, part), out string? value); part++)
        {
            login.AddRange(MirrorKeys.BytesOf(value));
        }

        return [.. login];
    }

    public string? NoteOf(string mirror, string key) => Values.TryGetValue(MirrorKeys.Notes(mirror) + key, out var text)
        ? Encoding.UTF8.GetString(MirrorKeys.BytesOf(text))
        : null;

    /// <summary>Returns the texts that are stored with a mirror, by their keys.</summary>
    public SortedDictionary<string, string> NotesOf(string mirror)
    {
        string prefix = MirrorKeys.Notes(mirror);
        SortedDictionary<string, string> notes = new(StringComparer.Ordinal);
        foreach (string key in KeysWith(prefix))
        {
            notes[key[prefix.Length..]] = Encoding.UTF8.GetString(MirrorKeys.BytesOf(Values[key]));
        }

        return notes;
    }

    public bool Equals(MirrorsImage? other) => other is not null && ImageMaps.Same(Values, other.Values);

    public override int GetHashCode() => Values.Count;

    internal IEnumerable<string> KeysWith(string prefix) =>
        Values.Keys.Where(key => key.StartsWith(prefix, StringComparison.Ordinal));

    internal MirrorsImage With(string key, string? value)
    {
        MirrorsImage next = this with { Values = value is null ? Values.Remove(key) : Values.SetItem(key, value) };
        if (key.StartsWith(MirrorKeys.Definition, StringComparison.Ordinal))
        {
            string name = key[MirrorKeys.Definition.Length..];
            return next with
            {
                Definitions = MirrorKeys.Decode(value, new MirrorData()) is { } mirror
                    ? Definitions.SetItem(name, MirrorDefinition.From(name, mirror))
                    : Definitions.Remove(name),
            };
        }

        if (key.StartsWith(MirrorKeys.Topic, StringComparison.Ordinal)
            && Uuid.TryParse(key[MirrorKeys.Topic.Length..], out Uuid id))
        {
            return next with
            {
                Topics = MirrorKeys.Decode(value, new CopiedTopicData()) is { } topic
                    ? Topics.SetItem(id, CopiedTopic.From(id, topic))
                    : Topics.Remove(id),
            };
        }

        return next;
    }

    private IEnumerable<string> Opened(MetadataImage before) =>
        from copy in before.Mirrors.Topics.Values
        where copy.IsClosed && Closed(copy.TopicId) is null && before.Topics.ById.ContainsKey(copy.TopicId)
        select before.Topics.ById[copy.TopicId].Name;
}
