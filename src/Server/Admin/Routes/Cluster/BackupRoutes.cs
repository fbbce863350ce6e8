using System.Collections.Concurrent;
using KRaftSharp.Backup.Archive;
using KRaftSharp.Backup.Format;
using KRaftSharp.Log.Remote;
using KRaftSharp.Log.Remote.Stores;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Admin.Json;
using KRaftSharp.Server.Admin.Services;

namespace KRaftSharp.Server.Admin.Routes.Cluster;

/// <summary>The route that lists the restore points of backups. A backup leaves no trace in the cluster, so the route
/// reads them from object storage.</summary>
/// <remarks>Only the node's config file can name the backups, and no request can, because the node reads them with its
/// own credentials.</remarks>
internal sealed class BackupRoutes(AdminServices services)
{
    private const int MaxPoints = 10;
    private const int TimeoutSeconds = 10;

    // Concurrent requests share one read of each backup, so that a store that hangs does not pile up reads.
    private readonly Dictionary<string, Task<BackupData>> _reads = [];

    public IEnumerable<AdminRoute> Routes =>
    [
        new("GET", "/v1/backups", Right.DescribeCluster,
            "The newest restore points of the backups in this node's settings.",
            async _ => AdminResponse.Ok(
                await Task.WhenAll(services.Node.Config.GetList(OwnConfigs.BackupUrls).Select(DescribeAsync)),
                BackupListJson.Default.BackupDataArray))
        { Response = BackupListJson.Default.BackupDataArray },
    ];

    private async Task<BackupData> DescribeAsync(string url)
    {
        // An invalid URL is not repeated in the response, because its text can hold a secret.
        string name = $"An invalid URL in {OwnConfigs.BackupUrls}";
        try
        {
            StoreAddress address = StoreAddress.Parse(url);
            name = address.ToString();
            Task<BackupData>? read;
            lock (_reads)
            {
                if (!_reads.TryGetValue(url, out read) || read.IsCompleted)
                {
                    _reads[url] = read = Task.Run(() => ReadAsync(address));
                }
            }

            return await read.WaitAsync(TimeSpan.FromSeconds(TimeoutSeconds), services.Time);
        }
        catch (TimeoutException)
        {
            return new(name, 0, [], [$"The store has not responded within {TimeoutSeconds} s"]);
        }
        catch (Exception error) when (error is FormatException or ObjectStoreException or BackupException)
        {
            return new(name, 0, [], [error.Message]);
        }
    }

    private async Task<BackupData> ReadAsync(StoreAddress address)
    {
        ConcurrentQueue<string> errors = [];
        using IObjectStore store = services.Stores.Open(address, createsFolder: false);
        BackupArchive archive = new(store, new(services.Time, new Prng(0), errors.Enqueue) { RetryMs = 0 });
        PointList all = await archive.ListPointsAsync(CancellationToken.None);
        List<PointSummary> newest = await new PointList(all.Numbers.TakeLast(MaxPoints).Select(BackupKeys.Point))
            .ReadSummariesAsync(archive, CancellationToken.None);
        return new BackupData(
            address.ToString(), all.Numbers.Count,
            [.. Enumerable.Reverse(newest).Select(one => new BackupPointData(
                one.Time, one.ClusterId, one.Topics, one.Bytes, one.Lost, one.MissingTopics, one.IncompleteTopics))],
            [.. errors]);
    }
}
