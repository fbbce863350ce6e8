using System.Diagnostics;

namespace KRaftSharp.Tests;

/// <summary>A server of Debian's MariaDB on loopback, with its data in a temporary folder. The user <c>shop</c> has all
/// permissions, and needs no password.</summary>
internal sealed class MariaDbServer : IDatabaseServer
{
    private const string Daemon = "/usr/sbin/mariadbd";
    private const string Client = "/usr/bin/mariadb";

    // Not in TMPDIR, whose path can be too long for a socket.
    private readonly string _folder = $"/tmp/kraftsharp-mariadb-{Guid.NewGuid():N}";
    private readonly int _port = ServerPrograms.FreePort();
    private readonly string[] _settings;
    private Process? _process;

    private MariaDbServer(string[] settings) => _settings = settings;

    /// <summary>The reason to skip a test, or null if MariaDB is installed.</summary>
    public static string? Missing => File.Exists(Daemon) && File.Exists(Client)
        ? null
        : "needs Debian's packages mariadb-server-core and mariadb-client-core";

    private string[] Common =>
    [
        "--no-defaults", $"--user={Environment.UserName}", $"--datadir={_folder}/data", $"--tmpdir={_folder}",
        "--skip-name-resolve", "--innodb-log-file-size=16M", "--innodb-use-native-aio=0",
    ];

    /// <summary>Creates a server and starts it.</summary>
    /// <param name="settings">Arguments of the server, such as <c>--max-connections=300</c>.</param>
    public static async Task<MariaDbServer> CreateAsync(params string[] settings)
    {
        MariaDbServer server = new(settings);
        try
        {
            Directory.CreateDirectory(server._folder);
            await File.WriteAllLinesAsync(
                $"{server._folder}/init.sql",
                ["CREATE USER IF NOT EXISTS shop@'127.0.0.1';", "GRANT ALL ON *.* TO shop@'127.0.0.1';"]);
            await ServerPrograms.RunAsync(["mariadb-install-db", .. server.Common, "--skip-test-db"]);
            await server.StartAsync();
            return server;
        }
        catch
        {
            await server.DisposeAsync();
            throw;
        }
    }

    public string ConnectionString(string database) =>
        $"Server=127.0.0.1;Port={_port};User=shop;Database={database};SslMode=Disabled";

    public async Task StartAsync()
    {
        string log = $"{_folder}/log";
        await File.WriteAllTextAsync(log, "");
        _process = Process.Start("sh",
        [
            "-c", "exec \"$@\" >>\"$0\" 2>&1", log, Daemon, .. Common, $"--socket={_folder}/socket", $"--port={_port}",
            "--bind-address=127.0.0.1", $"--init-file={_folder}/init.sql", "--character-set-server=utf8mb4",
            .. _settings,
        ]);
        for (Stopwatch waited = Stopwatch.StartNew(); ; await Task.Delay(50))
        {
            string text = await ServerPrograms.RunAsync("cat", log);
            if (text.Contains("ready for connections", StringComparison.Ordinal))
            {
                return;
            }

            if (_process.HasExited || waited.Elapsed > TimeSpan.FromMinutes(5))
            {
                throw new InvalidOperationException($"MariaDB does not start: {text}");
            }
        }
    }

    public async Task KillAsync()
    {
        using Process? process = _process;
        _process = null;
        if (process is not null)
        {
            process.Kill();
            await process.WaitForExitAsync();
        }
    }

    public Task<string> QueryAsync(string sql, string database) => ServerPrograms.RunAsync(
        Client, "--no-defaults", "--host=127.0.0.1", $"--port={_port}", "--user=shop", "--skip-ssl", "--batch",
        "--skip-column-names", "--init-command=SET sql_mode = ANSI_QUOTES", $"--execute={sql}", database);

    public async ValueTask DisposeAsync()
    {
        await KillAsync();
        if (Directory.Exists(_folder))
        {
            Directory.Delete(_folder, recursive: true);
        }
    }
}
