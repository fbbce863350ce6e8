using System.Net;
using System.Text;
using System.Text.Json;
using KRaftSharp.Cli.Output;
using KRaftSharp.Cli.Records;
using KRaftSharp.Cli.Records.Consume;
using KRaftSharp.Cli.Subjects;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.SchemaRegistry;
using KRaftSharp.Operations;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Cli.Search;

/// <summary>Prints the response of a search. After a failure it resumes at another node without duplicates.</summary>
internal sealed class SearchStream(
    ToolContext context, RecordPrinter printer, string topic, bool isBackward, long limit)
{
    // A node reports progress several times a second, except while it waits for a leader.
    private static readonly TimeSpan SilenceTimeout = TimeSpan.FromSeconds(60);

    private readonly Dictionary<int, long> _lastOffsets = [];
    private readonly HashSet<int> _reported = [];
    private readonly HashSet<string> _warned = [];
    private string _resume = "";

    public string Topic => topic;

    public long Hits { get; private set; }

    /// <summary>The number of records that the nodes have searched.</summary>
    public long Records { get; private set; }

    /// <summary>The description of the comparison that a search without hits has made.</summary>
    public string? Compared { get; private set; }

    /// <summary>True if the command searches other topics too, so that messages must name this one.</summary>
    public bool IsOneOfSeveral { get; init; }

    /// <summary>True if this is one of several topics, and the user may not read it.</summary>
    public bool IsDenied { get; private set; }

    public bool ShowsDates { get; init; }

    private string Subject => IsOneOfSeveral ? $"{topic}: " : "";

    public void Flush() => printer.Flush();

    /// <exception cref="HttpRequestException">The node is unavailable, and another one can continue.</exception>
    public async Task ReadAsync(HttpClient http, string query, CancellationToken cancellation)
    {
        using HttpResponseMessage response = await http.GetAsync(
            new Uri($"/v1/topics/{Uri.EscapeDataString(topic)}/search?{query}{_resume}", UriKind.Relative),
            HttpCompletionOption.ResponseHeadersRead, cancellation);
        if (IsOneOfSeveral && response.StatusCode == HttpStatusCode.Forbidden)
        {
            IsDenied = true;
            context.Skip($"topic '{topic}'", new Outcome(ErrorCode.TopicAuthorizationFailed, "you may not read it"));
            return;
        }

        long earlierRecords = Records;
        using StreamReader reader = new(await response.Content.ReadAsStreamAsync(cancellation), bufferSize: 1 << 16);
        using ProgressLine bar = new(context.Configuration);
        while (await ReadLineAsync(reader, cancellation) is { } text)
        {
            using JsonDocument document = JsonDocument.Parse(text);
            JsonElement line = document.RootElement;
            if (line.ValueKind != JsonValueKind.Object || !line.TryGetProperty("type", out JsonElement type))
            {
                throw ErrorOf((int)response.StatusCode, line);
            }

            if (type.ValueEquals("record"))
            {
                bar.Dispose();
                Print(line);
            }
            else if (Report(line, bar, earlierRecords, isEnd: type.ValueEquals("end")))
            {
                return;
            }
        }

        throw new HttpRequestException($"the response ended early, with status {(int)response.StatusCode}");
    }

    private async ValueTask<string?> ReadLineAsync(StreamReader reader, CancellationToken cancellation)
    {
        Task<string?> line = reader.ReadLineAsync(cancellation).AsTask();
        if (!line.IsCompleted)
        {
            printer.Flush();
        }

        try
        {
            return await line.WaitAsync(SilenceTimeout, cancellation);
        }
        catch (Exception error) when (error is IOException or TimeoutException)
        {
            throw new HttpRequestException(error.Message, error);
        }
    }

    private static Exception ErrorOf(int status, JsonElement body)
    {
        string message = body.ValueKind == JsonValueKind.Object && body.TryGetProperty("message", out JsonElement text)
            ? text.ToString()
            : $"unexpected response with status {status}";
        return status switch
        {
            400 => new ArgumentException(message),
            401 or 403 => new ToolException(message, AdminEndpoints.LoginHint),
            _ => new HttpRequestException(message),
        };
    }

    private void Print(JsonElement hit)
    {
        (int partition, long offset) = (hit.GetProperty("partition").GetInt32(), hit.GetProperty("offset").GetInt64());
        if (Hits == limit
            || (_lastOffsets.TryGetValue(partition, out long last) && (isBackward ? offset >= last : offset <= last)))
        {
            return;
        }

        _lastOffsets[partition] = offset;
        Hits++;
        (JsonElement key, JsonElement value) = (hit.GetProperty("key"), hit.GetProperty("value"));
        StoredForm? stored = StoredOf(value);
        PrintedRecord record = new(
            new TopicPartition(topic, partition), offset, hit.GetProperty("timestamp_ms").GetInt64(),
            BytesOf(key), printer.NeedsStoredValue && stored is not null ? stored.Bytes : BytesOf(value),
            [
                .. hit.GetProperty("headers").EnumerateArray().Select(header =>
                    new RecordHeader(header.GetProperty("name").GetString()!, BytesOf(header.GetProperty("value")))),
            ]);
        printer.Print(record with { StoredKey = StoredOf(key), StoredValue = stored });
    }

    /// <summary>Returns null unless the node has decoded the key or value.</summary>
    private static StoredForm? StoredOf(JsonElement field)
    {
        if (field.ValueKind == JsonValueKind.Null || !field.TryGetProperty("base64", out JsonElement bytes))
        {
            return null;
        }

        return field.TryGetProperty("schema", out JsonElement schema)
            ? new(
                SchemaFiles.Formats[(int)Enum.Parse<SchemaType>(schema.GetProperty("type").GetString()!, true)],
                bytes.GetBytesFromBase64(), schema.GetProperty("id").GetInt32(),
                schema.TryGetProperty("guid", out JsonElement guid) ? guid.GetGuid() : null)
            : new(StoredForm.MessagePack, bytes.GetBytesFromBase64());
    }

    /// <param name="earlierRecords">The records that were searched at nodes which have failed since.</param>
    /// <returns>True if the search is complete.</returns>
    private bool Report(JsonElement progress, ProgressLine bar, long earlierRecords, bool isEnd)
    {
        printer.Flush();
        _resume = isBackward ? $"&before={progress.GetProperty("older")}" : $"&after={progress.GetProperty("newer")}";
        PrintErrors(progress, bar);
        PrintWarnings(progress, bar);
        Records = earlierRecords + Number("scanned_records");
        Compared = progress.GetProperty("compared").GetString();
        string summary = $"{Subject}{Amounts.Of(Hits, "hit")} in {Amounts.Of(Records, "record")}, "
            + $"{Amounts.Bytes(Number("scanned_bytes"))} at {Amounts.Bytes(Number("bytes_per_second"))}/s";
        bar.Update(Number("scanned_bytes"), Number("total_bytes"), summary);
        isEnd |= Hits == limit || context.Configuration.IsOutputClosed();
        if (isEnd && Hits > 0 && context.Configuration.IsErrorTerminal)
        {
            bar.Dispose();
            context.Configuration.Error.WriteLine(summary);
        }

        return isEnd;

        long Number(string name) => progress.GetProperty(name).GetInt64();
    }

    private void PrintErrors(JsonElement progress, ProgressLine bar)
    {
        var causes =
            from error in progress.GetProperty("errors").EnumerateArray()
            let partition = error.GetProperty("partition").GetInt32()
            where _reported.Add(partition)
            group partition by error.GetProperty("message").ToString();
        foreach (IGrouping<string, int> cause in causes)
        {
            bar.Dispose();
            string subject = cause.ToArray() is [var only]
                ? $"partition '{topic}-{only}' was"
                : $"partitions {string.Join(", ", cause)} of '{topic}' were";
            CommandErrors.PrintError(context, $"{subject} not fully searched: {cause.Key}", ErrorCode.None, null);
            context.ExitCode = CommandErrors.Failed;
        }
    }

    private void PrintWarnings(JsonElement progress, ProgressLine bar)
    {
        JsonElement warnings = progress.GetProperty("warnings");
        foreach (string warning in warnings.EnumerateArray().Select(one => one.ToString()).Where(_warned.Add))
        {
            bar.Dispose();
            context.Warn(Subject + warning);
        }
    }

    private byte[]? BytesOf(JsonElement field) => field.ValueKind switch
    {
        JsonValueKind.Null => null,
        _ when ShowsDates && field.TryGetProperty("shown", out JsonElement shown)
            && shown.GetProperty("format").ValueEquals("json") => BytesOf(shown),
        _ when field.GetProperty("format").ValueEquals("base64") => field.GetProperty("text").GetBytesFromBase64(),
        _ => Encoding.UTF8.GetBytes(field.GetProperty("text").GetString()!),
    };
}
