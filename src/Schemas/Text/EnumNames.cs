using System.Text.Json;

namespace KRaftSharp.Schemas.Text;

/// <summary>Spells enum members as schemas, requests and records do: <c>sint32</c>, <c>FULL_TRANSITIVE</c>.</summary>
/// <remarks>So renaming a member changes the API or the stored data. An unknown name is read as null.</remarks>
internal static class EnumNames
{
    public static string Lower<T>(this T value)
        where T : struct, Enum => Table<T>.LowerNames[Array.IndexOf(Table<T>.Values, value)];

    public static string Upper<T>(this T value)
        where T : struct, Enum => Table<T>.UpperNames[Array.IndexOf(Table<T>.Values, value)];

    public static T? FromLower<T>(string? name)
        where T : struct, Enum => Table<T>.At(Array.IndexOf(Table<T>.LowerNames, name));

    public static T? FromUpper<T>(string? name)
        where T : struct, Enum => Table<T>.At(Array.IndexOf(Table<T>.UpperNames, name));

    private static class Table<T>
        where T : struct, Enum
    {
        public static readonly T[] Values = Enum.GetValues<T>();
        public static readonly string[] LowerNames = Spell(JsonNamingPolicy.SnakeCaseLower);
        public static readonly string[] UpperNames = Spell(JsonNamingPolicy.SnakeCaseUpper);

        public static T? At(int index) => index < 0 ? null : Values[index];

        private static string[] Spell(JsonNamingPolicy policy) => [.. Enum.GetNames<T>().Select(policy.ConvertName)];
    }
}
