using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using KRaftSharp.Chaos.Report;

namespace KRaftSharp.Chaos.Cluster;

/// <summary>A cluster of three node processes, which a broker can join.</summary>
internal sealed class ChaosCluster : IAsyncDisposable
{
    private const int Count = 3;
    private static readonly TimeSpan StartLimit = TimeSpan.FromMinutes(3);
    private static readonly TimeSpan OverviewLimit = TimeSpan.FromSeconds(2);
    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private readonly ChaosOptions _options;
    private readonly string _clusterId =
        Convert.ToBase64String(Guid.NewGuid().ToByteArray())[..22].Replace('+', 'a').Replace('/', 'b');
    private readonly HttpClient _http = new();

    public ChaosCluster(ChaosOptions options)
    {
        _options = options;
        Place = (options.IsLoopback ? null : (INodeNetwork?)Namespaces.TryMake(options.PortBase, Count))
            ?? new Loopback(options.PortBase);
        HasTimeNamespaces = Shell.Try("unshare", "--time", "--monotonic", "1", "--", "true");
        Nodes = [.. Enumerable.Range(1, Count).Select(id => new ChaosNode(id, Place, options))];
        string token = Convert.ToHexString(System.Security.Cryptography.RandomNumberGenerator.GetBytes(16));
        _http.DefaultRequestHeaders.Authorization = new("Bearer", token);
        Token = token;
    }

    public INodeNetwork Place { get; }

    public IReadOnlyList<ChaosNode> Nodes { get; private set; }

    public bool HasTimeNamespaces { get; }

    /// <summary>Errors outside the history, such as a cluster that did not recover.</summary>
    public List<string> Errors { get; } = [];

    /// <summary>True to leave the data directory behind, as evidence.</summary>
    public bool KeepsData { get; set; }

    public long NowMs => _clock.ElapsedMilliseconds;

    public string Bootstrap => string.Join(',', Nodes.Select(node => node.Address));

    private string Token { get; }

    /// <summary>The run with stopped threads shares its machine with other tests, and one slow moment must
    /// not end hours of endurance. So neither judges the speed of a recovery.</summary>
    private TimeSpan RecoveryLimit =>
        _options.StopsThreads || _options.IsEnduring ? StartLimit : TimeSpan.FromSeconds(60);

    public async Task StartAsync(CancellationToken cancellation)
    {
        if (Directory.Exists(_options.Data))
        {
            throw new InvalidOperationException($"{_options.Data} exists: another run's data?");
        }

        Directory.CreateDirectory(_options.Data);
        foreach (ChaosNode node in Nodes)
        {
            node.Prepare(Count, _clusterId, Token);
        }

        foreach (ChaosNode node in Nodes)
        {
            node.Start();
        }

        if (!await WaitAsync(StartLimit, cancellation))
        {
            throw new InvalidOperationException($"the cluster did not start: see {Nodes[0].LogFile}");
        }
    }

    /// <summary>Starts a node that is no voter.</summary>
    public void AddBroker()
    {
        Nodes = [.. Nodes, new ChaosNode(Nodes.Count + 1, Place, _options)];
        Nodes[^1].Prepare(Count, _clusterId, Token);
        Nodes[^1].Start();
    }

    /// <summary>Waits until all brokers are alive and all replicas are in sync. Restarts stopped nodes.</summary>
    public async Task WaitUntilHealthyAsync(CancellationToken cancellation)
    {
        long fromMs = NowMs;
        if (!await WaitAsync(RecoveryLimit, cancellation))
        {
            Errors.Add($"not whole again within {RecoveryLimit.TotalSeconds} s, since {fromMs / 1000.0:F1} s");
        }
    }

    /// <summary>Truncates a partition on every disk to force data loss. Returns a description.</summary>
    public async Task<string> LoseEndAsync(string partition, CancellationToken cancellation)
    {
        foreach (ChaosNode node in Nodes)
        {
            node.Kill();
        }

        string[] lost = [.. Nodes.Select(node => $"node {node.Id} lost {node.CutLog(partition)} bytes of {partition}")];
        await WaitUntilHealthyAsync(cancellation);
        return string.Join(", ", lost);
    }

    /// <summary>Returns a node's overview of the cluster, or null if it does not respond.</summary>
    public async Task<Overview?> OverviewAsync(ChaosNode node, CancellationToken cancellation)
    {
        using CancellationTokenSource limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(OverviewLimit);
        try
        {
            await using Stream body = await _http.GetStreamAsync(
                new Uri(node.AdminUrl + "/v1/overview"), limit.Token);
            using JsonDocument document = await JsonDocument.ParseAsync(body, cancellationToken: cancellation);
            return Overview.Of(document.RootElement);
        }
        catch (Exception error) when (error is HttpRequestException or JsonException or IOException
            || (error is OperationCanceledException && !cancellation.IsCancellationRequested))
        {
            return null;
        }
    }

    /// <summary>Returns the value of a metric that has one sample.</summary>
    public async Task<double> MetricAsync(ChaosNode node, string name, CancellationToken cancellation)
    {
        string text = await _http.GetStringAsync(new Uri(node.AdminUrl + "/metrics"), cancellation);
        string sample = text.Split('\n').First(line => line.StartsWith(name, StringComparison.Ordinal));
        return double.Parse(sample.Split(' ')[^1], CultureInfo.InvariantCulture);
    }

    /// <summary>Returns the invariants that the nodes report as violated, or have logged before a restart.</summary>
    public async Task<IReadOnlyList<string>> BrokenInvariantsAsync(CancellationToken cancellation)
    {
        Uri address = new(Nodes.First(node => node.IsRunning).AdminUrl + "/v1/invariants");
        await using Stream body = await _http.GetStreamAsync(address, cancellation);
        using JsonDocument document = await JsonDocument.ParseAsync(body, cancellationToken: cancellation);
        return
        [
            .. from node in document.RootElement.EnumerateArray()
               from invariant in node.GetProperty("invariants").EnumerateArray()
               where invariant.GetProperty("violations").GetArrayLength() > 0
               select $"node {node.GetProperty("node")}: {invariant}",
            .. from node in Nodes
               from line in File.ReadLines(node.LogFile)
               where line.Contains("Invariant broken", StringComparison.Ordinal)
               select $"node {node.Id}: {line}",
        ];
    }

    public async ValueTask DisposeAsync()
    {
        await Task.Run(() =>
        {
            foreach (ChaosNode node in Nodes)
            {
                node.Remove();
            }

            Place.Dispose();
            if (!KeepsData && Directory.Exists(_options.Data))
            {
                Directory.Delete(_options.Data, recursive: true);
            }
        });
        _http.Dispose();
    }

    private async Task<bool> WaitAsync(TimeSpan limit, CancellationToken cancellation)
    {
        long endMs = NowMs + (long)limit.TotalMilliseconds;
        while (NowMs < endMs)
        {
            foreach (ChaosNode node in Nodes.Where(node => !node.IsRunning))
            {
                node.Start();
            }

            Overview?[] seen = await Task.WhenAll(Nodes.Select(node => OverviewAsync(node, cancellation)));
            if (seen.All(one => one is { Alive: Count, UnderReplicated: 0, Offline: 0 }))
            {
                return true;
            }

            await Task.Delay(200, cancellation);
        }

        return false;
    }
}
