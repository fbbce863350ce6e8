using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace KRaftSharp.Client.Serialization;

/// <summary>Finds the JSON contract of a type without a source-generated context.</summary>
internal static class JsonTypes
{
    /// <summary>The warning of the methods that take <see cref="JsonSerializerOptions"/>.</summary>
    public const string UsesReflection = "It uses reflection. In a trimmed program, pass a JsonTypeInfo<T>.";

    /// <summary>Returns the contract that <see cref="JsonSerializer"/> uses. The options become read-only.</summary>
    [RequiresUnreferencedCode(UsesReflection)]
    [RequiresDynamicCode(UsesReflection)]
    public static JsonTypeInfo<T> Of<T>(JsonSerializerOptions options)
    {
        options.MakeReadOnly(populateMissingResolver: true);
        return options.GetTypeInfo<T>();
    }
}
