using System.Text.RegularExpressions;

namespace KRaftSharp.Operations;

/// <summary>One reason why a registry rejects a schema.</summary>
public sealed record SchemaReason(string Text, string? Remedy);

/// <summary>Turns the messages of a compatibility check, which have Confluent's form, into plain sentences.</summary>
public static partial class SchemaReasons
{
    private const string Details = "details: [";
    private const string OldSchema = "{oldSchema:";
    private const string OldVersion = "{oldSchemaVersion:";

    /// <param name="messages">The messages of a check, or the error of a registration.</param>
    public static IReadOnlyList<SchemaReason> Explain(params IEnumerable<string> messages)
    {
        List<SchemaReason> reasons = [];
        string? version = null;

        // The registry names a version after the differences from that version. So the parts are read backwards, and
        // the version is known when its differences are described.
        foreach (string part in messages.SelectMany(Split).Reverse())
        {
            if (part.StartsWith(OldVersion, StringComparison.Ordinal))
            {
                version = part[OldVersion.Length..].Trim(' ', '}');
            }
            else if (Difference().Match(part) is { Success: true } head)
            {
                reasons.Add(Describe(head.Groups[1].Value, part[head.Length..].TrimEnd('}'), version));
            }
            else if (!part.StartsWith(OldSchema, StringComparison.Ordinal)
                && !part.StartsWith("{validateFields:", StringComparison.Ordinal))
            {
                reasons.Add(new(part, part.EndsWith("different schema type", StringComparison.Ordinal)
                    ? "Keep the schema language, or use another subject."
                    : null));
            }
        }

        reasons.Reverse();
        return [.. reasons.Distinct()];
    }

    private static string[] Split(string message)
    {
        int start = message.IndexOf(Details, StringComparison.Ordinal);
        if (start < 0 || !message.StartsWith("Schema being registered", StringComparison.Ordinal))
        {
            return [message];
        }

        // The list is cut before the text of the old schema, which can contain anything, including the separators.
        string list = message[(start + Details.Length)..].Split($", {OldSchema}")[0];
        return NextPart().Split(list.EndsWith(']') ? list[..^1] : list);
    }

    /// <param name="rest">The description with its closing quote, and for Avro a detail.</param>
    private static SchemaReason Describe(string type, string rest, string? version)
    {
        string[] parts = Array.ConvertAll(
            rest.Split(", additionalInfo:'", 2), part => part is [.., '\'' or '"'] ? part[..^1] : part);
        string text = parts[0].Length > 0 ? parts[0] : $"The change is: {type.Replace('_', ' ').ToLowerInvariant()}";
        string detail = parts is [_, var more] && more.Contains(':') ? $" ({more})" : "";
        string remedy = RemedyFor(type, text);
        if (version is not null)
        {
            text = text.Contains(" old schema", StringComparison.Ordinal)
                ? text.Replace("the old schema", $"version {version}").Replace("The old schema", $"Version {version}")
                : $"{text}, compared with version {version}";
        }

        return new($"{text}{detail}.", remedy);
    }

    private static string RemedyFor(string type, string text) => type.Split('_') switch
    {
        ["READER", "FIELD", ..] when text.Contains("in the old schema has no default", StringComparison.Ordinal) =>
            "Keep the field. To remove it, first register a version that gives it a default.",
        ["READER", "FIELD", ..] => "Give the field a default.",
        ["MISSING", "ENUM", ..] => "Keep the same symbols, or first register a version whose enum has a default.",
        ["MISSING", "UNION", ..] => "Keep the same types in the union, or add a new field.",
        ["NAME", "MISMATCH"] => "Keep the name, or list the old name in \"aliases\".",
        [.., "ADDED", "TO", "OPEN", _, _] => "Old data may already use that name. Start with "
            + "\"additionalProperties\": false, or allow new optional properties with "
            + "'kraftsharp schemas config SUBJECT --compatibility-policy LENIENT'.",
        [.., "CLOSED", _, _] => "Keep the same properties, or allow others with \"additionalProperties\": true.",
        ["REQUIRED", "FIELD", ..] => "Add new fields as optional, and keep the required ones.",
        ["REQUIRED", ..] => "Keep the list \"required\" as it was, or give the property a default.",
        ["PACKAGE", ..] => "Keep the package name.",
        ["MESSAGE", "REMOVED"] => "Keep the message, even if it is no longer used.",
        ["ONEOF", ..] or [.., "ONEOF"] => "Leave existing fields where they are, and give a oneof only new fields.",
        ["FIELD", ..] => "Keep the field's type, and add a field with a new number.",
        ["TYPE" or "FIXED" or "LOGICAL", ..] => "Keep the type, and add a field with a new name.",
        _ => "Keep this part as it was.",
    };

    [GeneratedRegex("""^\{errorType:['"](\w+)['"], description:['"]""")]
    private static partial Regex Difference();

    [GeneratedRegex(@", (?=\{(?:errorType|oldSchemaVersion|validateFields):)")]
    private static partial Regex NextPart();
}
