using KRaftSharp.Registry.State;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Registry.Api;

/// <summary>A change of the registry in words. It holds no schema, metadata or rule, which can have secrets.</summary>
/// <param name="Subject">Null for the whole registry.</param>
/// <param name="Detail">The words that follow the verb, such as "version 3 with id 7".</param>
public sealed record SubjectChange(string? Subject, string Verb, string? Detail)
{
    private const string Registered = "registered";

    /// <summary>True for a new version, which producers register by themselves.</summary>
    public bool IsRegistration => Verb == Registered;

    /// <summary>Describes the change in a record that this registry has written to its topic.</summary>
    internal static SubjectChange Of(SchemaRecord record)
    {
        JsonMap key = (JsonMap)JsonText.Parse(record.Key)!;
        JsonMap? value = record.Value is null ? null : (JsonMap?)JsonText.Parse(record.Value);
        string version = $"version {JsonText.Print(key.Get("version"))}";
        (string verb, string? detail) = (EnumNames.FromUpper<RecordType>(key.String("keytype")), value) switch
        {
            (RecordType.Schema, null) => ("permanently deleted", version),
            (RecordType.Schema, _) when value.Bool("deleted") == true => ("deleted", version),
            (RecordType.Schema, _) => (Registered, $"{version} with id {JsonText.Print(value.Get("id"))}"),
            (RecordType.Config, null) => ("reset", "the settings"),
            (RecordType.Config, _) => ("changed the settings to", Settings(value)),
            (RecordType.Mode, null) => ("reset", "the mode"),
            (RecordType.Mode, _) => ("changed the mode to", value.String("mode")),
            (RecordType.Context, _) => (value is null ? "deleted" : "created", $"the context {key.String("context")}"),
            (RecordType.Assoc, _) =>
                (value is null ? "ended the association with" : "was associated with", key.String("resourceName")),
            (RecordType.DeleteSubject, not null) => ("deleted", "all versions"),
            _ => ("forgot", "its deleted versions"),
        };
        return new SubjectChange(key.String("subject"), verb, detail);
    }

    private static string Settings(JsonMap config) => string.Join(
        ", ",
        from one in config
        where one.Key != "subject"
        select $"{one.Key}={(one.Value is JsonMap ? "[hidden]" : one.Value as string ?? JsonText.Print(one.Value))}");
}
