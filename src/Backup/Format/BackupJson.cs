using System.Text.Json.Serialization;

namespace KRaftSharp.Backup.Format;

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    GenerationMode = JsonSourceGenerationMode.Metadata,
    NumberHandling = JsonNumberHandling.AllowNamedFloatingPointLiterals,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(BackupPoint))]
[JsonSerializable(typeof(BackupIndex))]
internal sealed partial class BackupJson : JsonSerializerContext;
