namespace KRaftSharp.Tests;

/// <summary>A server of Debian's PostgreSQL on loopback, with its data in a temporary folder. The user
/// <c>postgres</c> needs no password.</summary>
internal sealed class PostgresServer : IDatabaseServer
{
    private const string Versions = "/usr/lib/postgresql";

    // A version's folder also exists if only its client is installed.
    private static readonly string? Programs = (Directory.Exists(Versions) ? Directory.GetDirectories(Versions) : [])
        .Select(version => Path.Combine(version, "bin")).Where(bin => File.Exists(Path.Combine(bin, "initdb"))).Max();

    // Not in TMPDIR, which the server's user may be unable to enter.
    private readonly string _data = $"/tmp/kraftsharp-postgres-{Guid.NewGuid():N}";
    private readonly string _settings;

    private PostgresServer(int port, string settings) => (Port, _settings) = (port, settings);

    /// <summary>The reason to skip a test, or null if PostgreSQL is installed.</summary>
    public static string? Missing => Programs is null ? "needs Debian's package postgresql" : null;

    public int Port { get; }

    /// <summary>Creates a server and starts it.</summary>
    /// <param name="settings">Arguments of the server, such as <c>-c fsync=off</c>.</param>
    /// <param name="port">Null for any free port.</param>
    public static async Task<PostgresServer> CreateAsync(string settings = "", int? port = null)
    {
        PostgresServer server = new(port ?? ServerPrograms.FreePort(), settings);
        try
        {
            await RunAsync(
                "initdb", "-D", server._data, "-U", "postgres", "-A", "trust", "-E", "UTF8", "--no-locale", "-N");
            await server.StartAsync();
            return server;
        }
        catch
        {
            await server.DisposeAsync();
            throw;
        }
    }

    public string ConnectionString(string database = "postgres") =>
        $"Host=127.0.0.1;Port={Port};Username=postgres;Database={database}";

    public Task StartAsync() => RunAsync(
        "pg_ctl", "start", "-D", _data, "-l", Path.Combine(_data, "log"), "-t", "300",
        "-o", $"-h 127.0.0.1 -p {Port} -k '' {_settings}");

    public Task KillAsync() => RunAsync("pg_ctl", "stop", "-D", _data, "-m", "immediate");

    /// <summary>Returns one line for each row, with a bar between its columns.</summary>
    public Task<string> QueryAsync(string sql, string database = "postgres") =>
        RunAsync("psql", "-XAt", $"postgresql://postgres@127.0.0.1:{Port}/{database}", "-c", sql);

    public async ValueTask DisposeAsync()
    {
        if (File.Exists(Path.Combine(_data, "postmaster.pid")))
        {
            await KillAsync();
        }

        if (Directory.Exists(_data))
        {
            Directory.Delete(_data, recursive: true);
        }
    }

    // PostgreSQL refuses to run as root.
    private static Task<string> RunAsync(string program, params string[] arguments)
    {
        string[] user = Environment.IsPrivilegedProcess
            ? ["setpriv", "--reuid=postgres", "--regid=postgres", "--clear-groups"]
            : [];
        string path = Path.Combine(Programs ?? throw new InvalidOperationException(Missing), program);
        return ServerPrograms.RunAsync([.. user, path, .. arguments]);
    }
}
