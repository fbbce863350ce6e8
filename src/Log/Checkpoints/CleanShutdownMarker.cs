using System.Globalization;
using System.Text;
using System.Text.Json;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Log.Checkpoints;

/// <summary>The file that marks a clean shutdown of a log directory and stores the broker epoch (KIP-966).</summary>
/// <remarks>An operator who copies old files back with a wildcard leaves this hidden file in place, and the start would
/// take those files for complete. So a further field, which Kafka ignores, has a checksum of the checkpoints with the
/// recovery points and the log starts. If these have changed, the shutdown counts as unclean.</remarks>
internal static class CleanShutdownMarker
{
    public const string FileName = ".kafka_cleanshutdown";

    public const long NoBrokerEpoch = -1;

    private const string ChecksumField = "checkpointsCrc";

    public static bool Exists(IStorage storage, string directory) => storage.FileExists(PathOf(directory));

    /// <summary>Returns the broker epoch, or -1 if the file has none. Returns null if there is no file, or if it was
    /// written with other checkpoints.</summary>
    public static long? ReadBrokerEpoch(IStorage storage, string directory)
    {
        if (!Exists(storage, directory))
        {
            return null;
        }

        try
        {
            using var document = JsonDocument.Parse(storage.ReadAllBytes(PathOf(directory)));
            return NumberOf(document, ChecksumField) is { } checksum && checksum != ChecksumOf(storage, directory)
                ? null
                : NumberOf(document, "brokerEpoch") ?? NoBrokerEpoch;
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            return NoBrokerEpoch;
        }
    }

    public static void Write(IStorage storage, string directory, long brokerEpoch) => storage.WriteAtomically(
        PathOf(directory),
        Encoding.UTF8.GetBytes(string.Create(
            CultureInfo.InvariantCulture,
            $"{{\"version\":0,\"brokerEpoch\":{brokerEpoch},\"{ChecksumField}\":{ChecksumOf(storage, directory)}}}")));

    public static void Delete(IStorage storage, string directory) => storage.Delete(PathOf(directory));

    private static long? NumberOf(JsonDocument document, string name) =>
        document.RootElement.TryGetProperty(name, out JsonElement field) && field.TryGetInt64(out long value)
            ? value
            : null;

    private static uint ChecksumOf(IStorage storage, string directory)
    {
        string[] paths =
            [$"{directory}/{OffsetCheckpoint.RecoveryPoints}", $"{directory}/{OffsetCheckpoint.LogStarts}"];
        return Crc32C.Compute([.. paths.Where(storage.FileExists).SelectMany(storage.ReadAllBytes)]);
    }

    private static string PathOf(string directory) => $"{directory}/{FileName}";
}
