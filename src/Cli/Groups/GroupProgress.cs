using System.Text.Json;
using KRaftSharp.Cli.Output;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Operations;

namespace KRaftSharp.Cli.Groups;

/// <summary>The facts about groups that only an admin endpoint has, because it watches them over time. A fact that
/// cannot be read in time is empty.</summary>
internal sealed class GroupProgress
{
    private const int PageRows = 1000;

    private readonly Dictionary<string, JsonElement> _rows = [];
    private readonly Dictionary<string, JsonElement> _ages = [];

    public bool IsEmpty => _rows.Count == 0;

    /// <param name="detailed">The groups for which the age of the lag is wanted too.</param>
    public static async Task<GroupProgress> ReadAsync(
        ToolContext context, AdminEndpoints endpoints, IReadOnlyList<string> detailed, CancellationToken cancellation)
    {
        GroupProgress progress = new();
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(context.DetailTimeout);
        Uri[] given = endpoints.Given(context);
        await using KafkaAdmin admin = context.SideAdmin(context.DetailTimeout);
        try
        {
            string cluster = (await admin.Cluster.DescribeAsync(cancellation: limit.Token)).ClusterId;
            var urls = given.Length > 0
                ? given.ToAsyncEnumerable()
                : AdminEndpoints.DiscoverAsync(context, admin, limit.Token);
            await foreach (Uri url in urls)
            {
                using HttpClient http = AdminEndpoints.Connect(context, url);
                if (await progress.TryReadAsync(http, cluster, detailed, limit.Token))
                {
                    break;
                }
            }
        }
        catch (Exception error) when (error is ToolException or KafkaException or OperationCanceledException)
        {
            cancellation.ThrowIfCancellationRequested();
            if (error is OperationCanceledException && progress.IsEmpty)
            {
                context.Warn("the progress is left out: no admin endpoint responded in time (--timeout-ms, --admin)");
            }
        }

        return progress;
    }

    /// <param name="now">The current lag, which is shown beside the state. The endpoint's state comes from an older
    /// sample, so it is replaced where this lag contradicts it.</param>
    public Cell StateOf(string group, GroupLag now) =>
        ($"{Field(_rows, group, "progress")}", Field(_rows, group, "progress_text")) switch
        {
            (_, null) => Cell.None,
            ("caught_up", _) when !now.IsCaughtUp(emptyLag: Field(_rows, group, "lag")?.GetInt64() ?? 0) =>
                OfNewLag(group),
            ("no_offsets", _) when now.Counted > 0 => OfNewLag(group),
            var (code, text) => Cell.Of(code, $"{text}"),
        };

    public Cell LastCommitOf(string group) => Ago(Field(_rows, group, "last_commit_age_ms"));

    public Cell OldestUnreadOf(string group) => Ago(Field(_ages, group, "lag_age_ms"));

    private Cell OfNewLag(string group) =>
        Cell.Of($"{Field(_rows, group, "new_lag_progress")}", $"{Field(_rows, group, "new_lag_progress_text")}");

    private static Cell Ago(JsonElement? age) => age is { ValueKind: JsonValueKind.Number } ms
        ? Cell.Ago(DateTimeOffset.UtcNow.ToUnixTimeMilliseconds() - (long)ms.GetDouble())
        : Cell.None;

    private static JsonElement? Field(Dictionary<string, JsonElement> objects, string group, string name) =>
        objects.GetValueOrDefault(group) is { ValueKind: JsonValueKind.Object } owner
        && owner.TryGetProperty(name, out JsonElement value) && value.ValueKind != JsonValueKind.Null
            ? value
            : null;

    private async Task<bool> TryReadAsync(
        HttpClient http, string cluster, IReadOnlyList<string> detailed, CancellationToken cancellation)
    {
        try
        {
            // Check first that the endpoint belongs to this cluster. This request fails at an endpoint of another one.
            await GetAsync($"/v3/clusters/{Uri.EscapeDataString(cluster)}");
            string filter = detailed is [var only] ? $"&name={Uri.EscapeDataString(only)}" : "";
            for (int offset = 0, total = 1; offset < total; offset += PageRows)
            {
                JsonElement page = await GetAsync($"/v1/lists/groups?limit={PageRows}&offset={offset}{filter}");
                total = page.GetProperty("total").GetInt32();
                foreach (JsonElement row in page.GetProperty("items").EnumerateArray())
                {
                    _rows[$"{row.GetProperty("id")}"] = row;
                }
            }

            foreach (string group in detailed.Where(_rows.ContainsKey))
            {
                _ages[group] = await GetAsync($"/v1/groups/{Uri.EscapeDataString(group)}/ages");
            }

            return true;
        }
        catch (Exception error) when (
            error is HttpRequestException or JsonException or KeyNotFoundException or InvalidOperationException)
        {
            return false;
        }

        async Task<JsonElement> GetAsync(string path) =>
            JsonElement.Parse(await http.GetByteArrayAsync(new Uri(path, UriKind.Relative), cancellation));
    }
}
