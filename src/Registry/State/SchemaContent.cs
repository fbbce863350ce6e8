using System.Security.Cryptography;
using System.Text;
using KRaftSharp.Schemas;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Registry.State;

/// <summary>The parts that make up the identity of a schema. The maps must not be changed.</summary>
/// <param name="Type">The name of the language. Another registry may have stored one that is unknown here.</param>
internal sealed record SchemaContent(
    string Type, string Text, IReadOnlyList<StoredReference> References, JsonMap? Metadata, JsonMap? RuleSet)
{
    /// <summary>Reads the fields that requests and records have in common.</summary>
    public static SchemaContent From(JsonMap json) => new(
        json.String("schemaType") ?? SchemaLanguage.Avro.Upper(), json.String("schema") ?? "",
        json.Maps("references").ConvertAll(one =>
            new StoredReference(one.String("name") ?? "", one.String("subject") ?? "", one.Int("version") ?? 0)),
        DataContracts.MergeMetadata(json.Map("metadata")), DataContracts.MergeRules(json.Map("ruleSet")));

    public bool IsProtobuf => Type == SchemaLanguage.Protobuf.Upper();

    /// <summary>The memory of the metadata and the rules.</summary>
    public long ContractBytes => Footprint.Of(Metadata) + Footprint.Of(RuleSet);

    /// <summary>Returns a number that is the same for texts with the same characters in any order.</summary>
    public static long ChecksumOf(string text)
    {
        long sum = text.Length;
        foreach (char letter in text)
        {
            sum += (long)letter * letter;
        }

        return sum;
    }

    public string? Property(string name) => Metadata?.Map("properties")?.String(name);

    public bool HasSameText(SchemaContent other) =>
        Type == other.Type && Text == other.Text && References.SequenceEqual(other.References);

    public bool IsSame(SchemaContent other) => HasSameText(other) && HasSameContract(other);

    public bool HasSameContract(SchemaContent other) => JsonText.Print(Metadata) == JsonText.Print(other.Metadata)
        && JsonText.Print(RuleSet) == JsonText.Print(other.RuleSet);

    public JsonMap AddTo(JsonMap json) => json.Set("schemaType", Type)
        .SetList("references", References.Select(one =>
            new JsonMap { ["name"] = one.Name, ["subject"] = one.Subject, ["version"] = one.Version }))
        .Set("metadata", Metadata).Set("ruleSet", RuleSet).Set("schema", Text);

    /// <summary>Computes the guid, which the format defines as an MD5 hash. MD5 can collide, so the registry gives two
    /// schemas the same id only after it has compared their whole content.</summary>
    public Guid ComputeGuid()
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.MD5);
        Add(Text);
        foreach ((string name, string subject, int version) in References)
        {
            Add(name + subject);
            hash.AppendData([(byte)(version >> 24), (byte)(version >> 16), (byte)(version >> 8), (byte)version]);
        }

        if (Metadata is not null)
        {
            Add(Metadata.Values.Prepend(true));
        }

        if (RuleSet is not null)
        {
            Add(DataContracts.RulesOf(RuleSet).SelectMany(rule => rule.Values).Where(value => value is not false)
                .Prepend(true).Append(RuleSet.Get("enableAt")));
        }

        return new Guid(hash.GetHashAndReset(), bigEndian: true);

        void Add(object? value)
        {
            if (value is JsonMap map)
            {
                Add(map.SelectMany(entry => (object?[])[entry.Key, entry.Value]));
            }
            else if (value is IEnumerable<object?> items)
            {
                items.ToList().ForEach(Add);
            }
            else
            {
                hash.AppendData(value is bool flag ? [Convert.ToByte(flag)] : Encoding.UTF8.GetBytes($"{value}"));
            }
        }
    }
}

internal sealed record StoredReference(string Name, string Subject, int Version)
{
    public VersionKey TargetFrom(string referrer) =>
        new(SubjectNames.Qualify(SubjectNames.ContextOf(referrer), Subject), Version);
}

internal sealed record VersionKey(string Subject, int Version)
{
    public const int Latest = -1;
}

/// <summary>One version of a subject.</summary>
internal sealed record SchemaVersion(
    string Subject, int Version, int Id, Guid Guid, SchemaContent Content, bool IsDeleted, long TimestampMs)
{
    public VersionKey Key { get; } = new(Subject, Version);

    public long Checksum { get; } = SchemaContent.ChecksumOf(Content.Text);

    /// <summary>An estimate of the memory in the state.</summary>
    public long Bytes { get; } = Footprint.EntryBytes + Footprint.Of(Subject) + Footprint.Of(Content.Type)
        + Footprint.Of(Content.Text) + Content.ContractBytes + Content.References.Sum(
            one => (Footprint.EntryBytes / 2) + Footprint.Of(one.Name) + Footprint.Of(one.Subject));

    public string Context => SubjectNames.ContextOf(Subject);
}
