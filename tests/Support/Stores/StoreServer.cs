using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using KRaftSharp.Log.Remote.Stores;

namespace KRaftSharp.Tests;

/// <summary>A real server of objects on loopback, with one empty bucket or container: SeaweedFS or Azurite.</summary>
/// <remarks>scripts/lib/install-clients.sh installs both.</remarks>
internal sealed class StoreServer : IAsyncDisposable
{
    private const string User = "tiered";
    private const string Secret = "tiered-secret";
    private const string Bucket = "history";
    private const string Region = "us-east-1";

    private static readonly string AzureKey = Convert.ToBase64String(Encoding.ASCII.GetBytes(Secret));
    private static readonly string? Weed = Find("weed", Path.Combine(Repository.ArtifactOf("seaweedfs"), "bin"));

    private static readonly string Azurite =
        Path.Combine(Repository.ArtifactOf("azurite"), "node_modules", "azurite", "dist", "src", "blob", "main.js");

    private readonly string _folder = Directory.CreateTempSubdirectory("kraftsharp-store-").FullName;
    private readonly ConcurrentQueue<string> _output = new();
    private Process? _process;

    // SeaweedFS puts them outside its folder.
    private string[] _sockets = [];

    private StoreServer(StoreAddress address, Dictionary<string, string> variables) =>
        (Address, Variables) = (address, variables);

    /// <summary>The reason to skip the tests of S3, or null.</summary>
    public static string? MissingS3 =>
        Weed is null ? "SeaweedFS is not installed (scripts/lib/install-clients.sh does it, with micromamba)" : null;

    /// <summary>The reason to skip the tests of Azure, or null.</summary>
    public static string? MissingAzure => Find("node") is null || !File.Exists(Azurite)
        ? "Azurite is not installed (scripts/lib/install-clients.sh does it, with node and npm)"
        : null;

    /// <summary>The address with the endpoint and the login, for a driver in this process.</summary>
    public StoreAddress Address { get; }

    /// <summary>The URL of the bucket, for a process that has <see cref="Variables"/>. Add a prefix at will.</summary>
    public string Url => Address.ToString();

    /// <summary>The usual variables with the endpoint and the login.</summary>
    public IReadOnlyDictionary<string, string> Variables { get; }

    public int ProcessId => _process!.Id;

    public static async Task<StoreServer> StartS3Async()
    {
        // No test may reach the metadata service of the machine that it runs on.
        Environment.SetEnvironmentVariable("AWS_EC2_METADATA_DISABLED", "true");
        int[] ports = FreePorts(8);
        string endpoint = $"http://127.0.0.1:{ports[0]}";
        StoreLogin login = new() { KeyId = User, Secret = Secret };
        StoreServer server = new(
            new(StoreKind.S3, Bucket) { Endpoint = endpoint, Region = Region, Login = login },
            new()
            {
                ["AWS_ENDPOINT_URL"] = endpoint,
                ["AWS_ACCESS_KEY_ID"] = User,
                ["AWS_SECRET_ACCESS_KEY"] = Secret,
                ["AWS_REGION"] = Region,
                ["AWS_EC2_METADATA_DISABLED"] = "true",
            });
        string[] parts = ["s3", "filer", "master", "volume"];
        server._sockets =
        [
            .. parts.Select((part, i) => $"/tmp/seaweedfs-{part}-{ports[i]}.sock"),
            .. parts.Select((part, i) => $"/tmp/seaweedfs-{part}-grpc-{ports[i + 4]}.sock"),
        ];
        await server.RunAsync(
            Weed!,
            [
                "server", $"-dir={server._folder}", "-ip=127.0.0.1", "-ip.bind=127.0.0.1", "-s3", "-s3.port.iceberg=0",
                "-volume.max=30", "-master.volumeSizeLimitMB=1024", "-master.telemetry=false", "-master.peers=none",
                .. parts.Select((part, i) => $"-{part}.port={ports[i]}"),
                .. parts.Select((part, i) => $"-{part}.port.grpc={ports[i + 4]}"),
            ],
            () => new(HttpMethod.Post, $"http://127.0.0.1:{ports[1]}/buckets/{Bucket}/"),
            () => new(HttpMethod.Get, $"{endpoint}/healthz"),
            () => new(HttpMethod.Get, $"http://127.0.0.1:{ports[2]}/dir/assign?collection={Bucket}"));
        return server;
    }

    /// <param name="pemFile">A certificate with its key. With it, the server has TLS and takes tokens too.</param>
    public static async Task<StoreServer> StartAzureAsync(string? pemFile = null)
    {
        int port = FreePorts(1)[0];
        string endpoint = $"{(pemFile is null ? "http" : "https")}://127.0.0.1:{port}/{User}";
        string[] tls = pemFile is null ? [] : ["--oauth", "basic", "--cert", pemFile, "--key", pemFile];
        StoreServer server = new(
            new(StoreKind.Azure, Bucket) { Endpoint = endpoint, Account = User, Login = new() { Secret = AzureKey } },
            new()
            {
                ["AZURITE_ACCOUNTS"] = $"{User}:{AzureKey}",
                ["AZURE_STORAGE_CONNECTION_STRING"] =
                    $"DefaultEndpointsProtocol=http;AccountName={User};AccountKey={AzureKey};BlobEndpoint={endpoint}",
            });
        await server.RunAsync(
            "node",
            [Azurite, "--blobHost", "127.0.0.1", "--blobPort", $"{port}", "--silent", "--disableTelemetry", .. tls],
            () => CreateContainer(endpoint));
        return server;
    }

    /// <summary>Kills the server, and deletes its data.</summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _process, null) is { } process)
        {
            process.Kill(entireProcessTree: true);
            await process.WaitForExitAsync();
            process.Dispose();
            Directory.Delete(_folder, recursive: true);
            Array.ForEach(_sockets, File.Delete);
        }
    }

    private static HttpRequestMessage CreateContainer(string endpoint)
    {
        const string Version = "2024-11-04";
        string date = $"{DateTimeOffset.UtcNow:R}";
        string signed = $"PUT{new string('\n', 12)}x-ms-date:{date}\nx-ms-version:{Version}\n"
            + $"/{User}/{User}/{Bucket}\nrestype:container";
        byte[] signature = HMACSHA256.HashData(Encoding.ASCII.GetBytes(Secret), Encoding.ASCII.GetBytes(signed));
        return new(HttpMethod.Put, $"{endpoint}/{Bucket}?restype=container")
        {
            Headers =
            {
                { "x-ms-date", date },
                { "x-ms-version", Version },
                { "Authorization", $"SharedKey {User}:{Convert.ToBase64String(signature)}" },
            },
        };
    }

    private static int[] FreePorts(int count)
    {
        TcpListener[] listeners = [.. Enumerable.Range(0, count).Select(_ => new TcpListener(IPAddress.Loopback, 0))];
        Array.ForEach(listeners, listener => listener.Start());
        int[] ports = Array.ConvertAll(listeners, listener => ((IPEndPoint)listener.LocalEndpoint).Port);
        Array.ForEach(listeners, listener => listener.Dispose());
        return ports;
    }

    private static string? Find(string program, params string[] folders) =>
        folders.Concat((Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator))
            .Select(folder => Path.Combine(folder, program)).FirstOrDefault(File.Exists);

    /// <summary>Starts the server, and repeats each request until it succeeds.</summary>
    private async Task RunAsync(string program, string[] arguments, params Func<HttpRequestMessage>[] requests)
    {
        ProcessStartInfo start = new(program, arguments)
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            WorkingDirectory = _folder,
        };
        Variables.ToList().ForEach(variable => start.Environment[variable.Key] = variable.Value);
        _process = Process.Start(start)!;
        _process.OutputDataReceived += (_, line) => _output.Enqueue(line.Data ?? "");
        _process.ErrorDataReceived += (_, line) => _output.Enqueue(line.Data ?? "");
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
        using HttpClient http = new(new HttpClientHandler
        {
            UseProxy = false,
            ServerCertificateCustomValidationCallback = (request, _, _, _) => request.RequestUri!.IsLoopback,
        });
        long begun = Stopwatch.GetTimestamp();
        foreach (Func<HttpRequestMessage> request in requests)
        {
            while (!await SucceedsAsync(http, request()))
            {
                if (_process.HasExited || Stopwatch.GetElapsedTime(begun) > TimeSpan.FromMinutes(2))
                {
                    await DisposeAsync();
                    throw new TimeoutException($"{program} did not start:\n{string.Join('\n', _output.TakeLast(30))}");
                }

                await Task.Delay(100);
            }
        }
    }

    private static async Task<bool> SucceedsAsync(HttpClient http, HttpRequestMessage request)
    {
        try
        {
            using HttpResponseMessage response = await http.SendAsync(request);
            return response.IsSuccessStatusCode;
        }
        catch (HttpRequestException)
        {
            return false;
        }
    }
}
