using System.Text.Json.Serialization;

namespace KRaftSharp.Backup.Format;

/// <summary>The generated JSON serializer for restore points and indexes. Its naming rules are part of the stored
/// format.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    GenerationMode = JsonSourceGenerationMode.Metadata,
    NumberHandling = JsonNumberHandling.AllowNamedFloatingPointLiterals,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(BackupPoint))]
[JsonSerializable(typeof(BackupIndex))]
internal sealed partial class BackupJson : JsonSerializerContext;
