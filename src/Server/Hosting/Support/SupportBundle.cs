using System.Collections.Concurrent;
using System.ComponentModel;
using System.IO.Compression;
using System.Text;
using System.Text.Json;
using KRaftSharp.Client;
using KRaftSharp.Protocol;

namespace KRaftSharp.Server.Hosting;

/// <summary>A file of a support bundle.</summary>
/// <param name="Text">Null if it is missing.</param>
/// <param name="Problem">Why it is missing or incomplete.</param>
internal sealed record BundleFile(string Name, string Description, string? Text, string? Problem = null)
{
    public ErrorCode Error { get; init; }
}

/// <summary>Collects the files of a bug report, and writes them as one ZIP archive. Thread-safe.</summary>
/// <remarks>People need it when the cluster is broken. So each file is read by itself with a time limit, and a failure
/// becomes a line of the archive's README. All text passes one <see cref="Redaction"/> on its way out.</remarks>
/// <param name="limit">The longest wait for a file.</param>
internal sealed class SupportBundle(TimeSpan limit, CancellationToken cancellation)
{
    private const string Introduction = """
        This is a support bundle of KRaftSharp. Passwords, keys, tokens and the contents of records are left out.
        It does contain the names of hosts, directories, topics, groups, clients and users.
        """;

    private readonly ConcurrentQueue<BundleFile> _files = new();
    private readonly ConcurrentQueue<KeyValuePair<string, string>> _settings = new();

    public void Add(BundleFile file) => _files.Enqueue(file);

    /// <summary>Hides the secret values of these settings in all files.</summary>
    public void HideSecretsOf(IEnumerable<KeyValuePair<string, string>> settings) =>
        settings.ToList().ForEach(_settings.Enqueue);

    public async Task AddAsync(string name, string description, Func<CancellationToken, Task<string>> read)
    {
        if (await TryReadAsync(name, description, read) is { } text)
        {
            Add(new(name, description, text));
        }
    }

    /// <summary>Returns null after it has noted the file as missing.</summary>
    /// <param name="read">It runs on another thread and is abandoned at the limit, so it may block forever.</param>
    public async Task<T?> TryReadAsync<T>(string name, string description, Func<CancellationToken, Task<T>> read)
        where T : class
    {
        try
        {
            return await Task.Run(() => read(cancellation), cancellation).WaitAsync(limit, cancellation);
        }
        catch (TimeoutException)
        {
            Add(new(name, description, null, $"there was no result within {limit.TotalSeconds} s"));
        }
        catch (Exception error) when (error is KafkaException or IOException or UnauthorizedAccessException
            or InvalidDataException or FormatException or JsonException or Win32Exception or ArgumentException)
        {
            Add(new(name, description, null, error.Message) { Error = (error as KafkaException)?.Code ?? default });
        }

        return null;
    }

    /// <returns>The files as they were written, and those that are missing.</returns>
    public BundleFile[] WriteTo(Stream output, DateTimeOffset now)
    {
        Redaction redaction = new(_settings);
        BundleFile[] files = [.. _files.OrderBy(one => one.Name, StringComparer.Ordinal).Select(Redact)];
        using ZipArchive archive = new(output, ZipArchiveMode.Create, leaveOpen: true);
        Write("README.txt", Readme(files, now));
        foreach (BundleFile file in files.Where(one => one.Text is not null))
        {
            Write(file.Name, file.Text!);
        }

        return files;

        BundleFile Redact(BundleFile file) => file with
        {
            Text = file.Text switch
            {
                null => null,
                var json when file.Name.EndsWith(".json", StringComparison.Ordinal) => redaction.Document(json) + "\n",
                var text => redaction.Lines(text),
            },
            Problem = file.Problem is null ? null : redaction.Lines(file.Problem.ReplaceLineEndings(" ")),
        };

        void Write(string name, string text)
        {
            using Stream entry = archive.CreateEntry(name).Open();
            entry.Write(Encoding.UTF8.GetBytes(text));
        }
    }

    private static string Readme(BundleFile[] files, DateTimeOffset now) => string.Join('\n', (string[])
    [
        Introduction, $"It was made at {now:u}.", "", "Missing or incomplete:",
        .. files.Where(one => one.Problem is not null).Select(one => $"  {one.Name} ({one.Description}): {one.Problem}")
            .DefaultIfEmpty("  nothing"),
        "", "Contents:",
        .. files.Where(one => one.Text is not null).Select(one => $"  {one.Name}: {one.Description}"),
        "",
    ]);
}
