using System.Globalization;
using System.Text.Json;
using KRaftSharp.Log.Storage;

namespace KRaftSharp.Cli.Dump;

/// <summary>Detects the type of a file from its name and prints the file.</summary>
internal static class FileDump
{
    private const string MetadataFolder = "__cluster_metadata-";

    private static readonly string[] TextFiles =
    [
        "meta.properties", "partition.metadata", "quorum-state", "leader-epoch-checkpoint",
        "replication-offset-checkpoint", "recovery-point-offset-checkpoint", "log-start-offset-checkpoint",
        "cleaner-offset-checkpoint", ".kafka_cleanshutdown",
    ];

    private static readonly string[] Extensions =
    [
        ".log", ".index", ".timeindex", ".txnindex", ".snapshot", ".checkpoint",
    ];

    public static bool IsKnown(string path) => Path.GetFileName(path) is not InUseLink.Name and var name
        && (TextFiles.Contains(name) || Extensions.Contains(Path.GetExtension(path)));

    /// <returns>False if the file is corrupt.</returns>
    /// <exception cref="InvalidDataException">The file type is unknown.</exception>
    public static bool Write(string path, bool deep, DumpOutput output)
    {
        string name = Path.GetFileName(path);
        Utf8JsonWriter json = output.Begin();
        json.WriteString("file", path);
        json.WriteNumber("bytes", new FileInfo(path).Length);
        output.End();
        if (TextFiles.Contains(name))
        {
            return TextDump.Write(path, output);
        }

        return Path.GetExtension(name) switch
        {
            ".log" => SegmentDump.Write(path, IsMetadata(path), deep, output),
            ".checkpoint" => SegmentDump.Write(path, isMetadata: true, deep, output),
            ".index" => IndexDump.WriteOffsets(BusyFiles.ReadAllBytes(path), BaseOffset(name), output),
            ".timeindex" => IndexDump.WriteTimes(BusyFiles.ReadAllBytes(path), BaseOffset(name), output),
            ".txnindex" => IndexDump.WriteTransactions(BusyFiles.ReadAllBytes(path), output),
            ".snapshot" => ProducerSnapshotDump.Write(BusyFiles.ReadAllBytes(path), output),
            _ => throw new InvalidDataException(
                $"{path}: unknown file type (supported: {string.Join(' ', Extensions)} and Kafka's checkpoints)"),
        };
    }

    private static bool IsMetadata(string path) => Path.GetFileName(Path.GetDirectoryName(Path.GetFullPath(path)))
        ?.StartsWith(MetadataFolder, StringComparison.Ordinal) == true;

    private static long BaseOffset(string name) => long.TryParse(
        Path.GetFileNameWithoutExtension(name), NumberStyles.None, CultureInfo.InvariantCulture, out long offset)
            ? offset
            : throw new InvalidDataException($"{name}: the name of an index file must be its base offset");
}
