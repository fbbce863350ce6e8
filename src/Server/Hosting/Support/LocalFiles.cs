using System.Diagnostics;
using System.Text.Json;
using KRaftSharp.Log.Checkpoints;
using KRaftSharp.Protocol.Properties;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Server.Events;

namespace KRaftSharp.Server.Hosting;

/// <summary>Adds the files of this machine to a support bundle. They need no running node.</summary>
internal sealed class LocalFiles(SupportBundle bundle)
{
    /// <summary>The number of characters that are kept from the end of a log.</summary>
    public const int MaxLogChars = 8 << 20;

    // A segment begins with the eight bytes of an offset, and the first of them are zero.
    private const int SniffedChars = 8;

    // The files of a metadata directory that are text and have no records.
    private static readonly (string Path, string Description)[] StateFiles =
    [
        (MetaProperties.FileName, "the ids"),
        ("__cluster_metadata-0/quorum-state", "the last election"),
        (EventJournal.FileName, "the stored events"),
    ];

    private int _nodes;
    private int _logs;

    public void AddVersion() => bundle.Add(new(
        "cli.json", "the version and system of this CLI",
        JsonSerializer.Serialize(Platform.OfProcess, SupportJson.Default.Platform)));

    /// <summary>Adds a node's settings file, and the state in the metadata directory that it names.</summary>
    /// <param name="read">Returns the text of that file.</param>
    public async Task AddNodeAsync(string path, Func<string, string> read)
    {
        string folder = NextFolder();
        string name = $"{folder}/settings.properties";
        string description = $"the settings in {path}";
        var settings =
            await bundle.TryReadAsync(name, description, _ => Task.FromResult(PropertyText.Parse(read(path))));
        if (settings is not null)
        {
            bundle.HideSecretsOf(settings);
            bundle.Add(new(name, description, Redaction.Settings(settings)));
            string directories = settings.GetValueOrDefault("metadata.log.dir")
                ?? settings.GetValueOrDefault("log.dirs") ?? settings.GetValueOrDefault("log.dir")
                ?? BrokerConfigs.All["log.dir"].Default!;
            await AddStateAsync(folder, directories.Split(',')[0].Trim());
        }
    }

    /// <summary>Adds the state in the metadata directory of a node that has no settings file.</summary>
    public Task AddStateAsync(string directory) => AddStateAsync(NextFolder(), directory);

    public Task AddLogAsync(string source, Func<Stream> open) =>
        AddLogAsync(source, cancellation => ReadEndAsync(open, cancellation));

    public Task AddLogAsync(string path) => AddLogAsync(path, () => Open(path));

    /// <summary>Adds the log that a program prints, such as journalctl.</summary>
    public Task AddOutputAsync(params string[] command) => AddLogAsync(string.Join(' ', command), async cancellation =>
    {
        using Process process = Process.Start(
            new ProcessStartInfo(command[0], command[1..]) { RedirectStandardOutput = true })!;
        string text = await ReadEndAsync(() => process.StandardOutput.BaseStream, cancellation);
        await process.WaitForExitAsync(cancellation);
        return process.ExitCode == 0 ? text : throw new IOException($"{command[0]} exited with {process.ExitCode}");
    });

    private static FileStream Open(string path) =>
        new(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);

    private static async Task<string> ReadEndAsync(Func<Stream> open, CancellationToken cancellation)
    {
        await using Stream stream = open();
        using StreamReader reader = new(stream);
        char[] buffer = new char[SniffedChars];
        string start = new(buffer, 0, await reader.ReadBlockAsync(buffer, cancellation));
        if (start.Any(letter => char.IsControl(letter) && letter is not ('\t' or '\r' or '\n' or '\e')))
        {
            throw new InvalidDataException("it is not text, and could be a compressed file or a segment with records");
        }

        if (stream.CanSeek && stream.Length > MaxLogChars)
        {
            // An even position suits UTF-16 too. The first line is dropped, because it can be the rest of a secret.
            stream.Position = (stream.Length - MaxLogChars) & ~1L;
            reader.DiscardBufferedData();
            await reader.ReadLineAsync(cancellation);
            start = "";
        }

        RecentLines lines = new(MaxLogChars);
        lines.Add((start + await reader.ReadLineAsync(cancellation)).TrimEnd('\r', '\n'));
        while (await reader.ReadLineAsync(cancellation) is { } line)
        {
            lines.Add(line);
        }

        return lines.ToText();
    }

    private string NextFolder() => $"local/{++_nodes}";

    private Task AddLogAsync(string source, Func<CancellationToken, Task<string>> read) => bundle.AddAsync(
        $"logs/{++_logs}.log", $"the end of {source}",
        async cancellation => await read(cancellation) is var text && !string.IsNullOrWhiteSpace(text)
            ? text
            : throw new InvalidDataException($"{source} gave no lines"));

    private Task AddStateAsync(string folder, string directory) => Task.WhenAll(
        from file in StateFiles
        select bundle.AddAsync(
            $"{folder}/{Path.GetFileName(file.Path)}", $"{file.Description} in {directory}",
            cancellation => ReadEndAsync(() => Open(Path.Combine(directory, file.Path)), cancellation)));
}
