using System.Text.Json.Serialization;

namespace KRaftSharp.Server.Admin.Json;

/// <summary>The HTTP body that describes one backup, with its restore points.</summary>
/// <param name="Total">The number of all points.</param>
/// <param name="Points">The newest points, the newest first.</param>
/// <param name="Errors">The causes for which the backup or some of its points cannot be read.</param>
internal sealed record BackupData(string Url, int Total, BackupPointData[] Points, string[] Errors);

/// <summary>One restore point of a <see cref="BackupData"/>.</summary>
/// <param name="Bytes">The size of the records that the point has added.</param>
/// <param name="Lost">The offsets that the cluster had deleted before the point could save them.</param>
internal sealed record BackupPointData(
    long TimeMs, string ClusterId, int Topics, long Bytes, long Lost, int MissingTopics, int IncompleteTopics);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower)]
[JsonSerializable(typeof(BackupData[]))]
internal sealed partial class BackupListJson : JsonSerializerContext;
