using System.Text.Json;

namespace KRaftSharp.Protocol.Security;

/// <summary>Reads the JSON of an identity provider, in which any member can be missing or of another type.</summary>
internal static class ProviderJson
{
    /// <summary>Returns the members of a JSON object that are numbers or strings and not blank, as text. The result is
    /// empty if the input is not a JSON object.</summary>
    public static Dictionary<string, string> MembersOf(string json)
    {
        Dictionary<string, string> members = [];
        try
        {
            using var document = JsonDocument.Parse(json);
            foreach (JsonProperty member in document.RootElement.EnumerateObject())
            {
                if (member.Value.ValueKind is JsonValueKind.String or JsonValueKind.Number
                    && member.Value.ToString().Trim() is { Length: > 0 } text)
                {
                    members[member.Name] = text;
                }
            }

            return members;
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException or ArgumentException)
        {
            return [];
        }
    }
}
