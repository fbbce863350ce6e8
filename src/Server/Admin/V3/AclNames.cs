using System.Text.Json;
using KRaftSharp.Server.Admin.Http;

namespace KRaftSharp.Server.Admin.V3;

/// <summary>Converts between the enums of ACLs and their names, such as DESCRIBE_CONFIGS.</summary>
internal static class AclNames
{
    private const string Unknown = "UNKNOWN";

    public static string Of<T>(T value)
        where T : struct, Enum => JsonNamingPolicy.SnakeCaseUpper.ConvertName(Enum.GetName(value) ?? Unknown);

    /// <param name="field">The name of the field in an error.</param>
    /// <param name="text">The name in any case. Null means ANY.</param>
    public static T Parse<T>(string field, string? text)
        where T : struct, Enum
    {
        T[] values = [.. Enum.GetValues<T>().Where(value => Of(value) != Unknown)];
        int at = Array.FindIndex(values, value => Of(value).Equals(text ?? "ANY", StringComparison.OrdinalIgnoreCase));
        return at >= 0
            ? values[at]
            : throw AdminHttpException.BadRequest(
                $"{field} must be one of {string.Join(", ", values.Select(Of))}, not {text}");
    }
}
