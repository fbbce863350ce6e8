using KRaftSharp.Chaos.Endurance.Judging;

namespace KRaftSharp.Chaos.Endurance.Clients;

/// <summary>The objects that all clients share: the way to the cluster, and the places for what they observe.</summary>
internal sealed class ClientServices(string bootstrap, string caFile, string report, Findings findings)
{
    private long _errorCount;

    public string Bootstrap => bootstrap;

    public string CaFile => caFile;

    public string Report => report;

    public Findings Findings => findings;

    public ClientLog Log { get; } = new(Path.Combine(report, "clients.log"));

    public Latencies Writes { get; } = new();

    public Latencies Commits { get; } = new();

    /// <summary>The count of errors that an application has to expect during a fault.</summary>
    public long ErrorCount => Volatile.Read(ref _errorCount);

    /// <summary>Returns the properties for librdkafka or our client.</summary>
    public Dictionary<string, string> Properties(string client, params (string Key, string Value)[] more) =>
        new(more.ToDictionary())
        {
            ["bootstrap.servers"] = bootstrap,
            ["security.protocol"] = "SSL",
            ["ssl.ca.location"] = caFile,
            ["client.id"] = client,
        };

    /// <summary>Counts and logs an error after which the client continues.</summary>
    public void OnError(string client, string error)
    {
        Interlocked.Increment(ref _errorCount);
        Log.Write(client, $"ERROR {error}");
    }
}
