using KRaftSharp.Tests.Interop.Cluster;

namespace KRaftSharp.Tests.Interop.Stack;

/// <summary>Debezium, which follows a table in its own server of Debian's PostgreSQL.</summary>
internal sealed class Debezium(string name, Workbench bench) : ConnectApplication(name, bench)
{
    private const string Versions = "/usr/lib/postgresql";

    private readonly int _port = bench.TakePort();

    public override string Topic => "shop.public.numbers";

    private string Data => Path.Combine(Folder, "data");

    public override async Task InstallAsync()
    {
        Assert.True(Directory.Exists(Versions), "debezium needs Debian's package postgresql");
        await Jvm.UseJarsAsync("connect-4.4", "client-4.4", "debezium", "connect");
        if (Environment.IsPrivilegedProcess)
        {
            await Shell.RunAsync("chown", ["postgres", Folder]);
        }

        await RunAsync("initdb", "-D", Data, "-U", "shop", "-A", "trust", "-E", "UTF8", "--no-locale", "--no-sync");
        await RunAsync(
            "pg_ctl", "start", "-D", Data, "-l", Path.Combine(Data, "log"),
            "-o", $"-h 127.0.0.1 -p {_port} -k '' -c wal_level=logical");
        await QueryAsync("create table numbers (n int primary key)");
    }

    public override Task FeedAsync(string[] numbers) =>
        QueryAsync($"insert into numbers values ({string.Join("), (", numbers)})");

    public override async Task KillAsync()
    {
        await base.KillAsync();
        if (File.Exists(Path.Combine(Data, "postmaster.pid")))
        {
            await RunAsync("pg_ctl", "stop", "-D", Data, "-m", "immediate");
        }
    }

    protected override Dictionary<string, Dictionary<string, string>> Connectors(string bootstrap) => new()
    {
        ["table"] = new()
        {
            ["connector.class"] = "io.debezium.connector.postgresql.PostgresConnector",
            ["exactly.once.support"] = "required",
            ["plugin.name"] = "pgoutput",
            ["database.hostname"] = "127.0.0.1",
            ["database.port"] = $"{_port}",
            ["database.user"] = "shop",
            ["database.dbname"] = "postgres",
            ["topic.prefix"] = "shop",
            ["transforms"] = "number",
            ["transforms.number.type"] = "org.apache.kafka.connect.transforms.ExtractField$Value",
            ["transforms.number.field.syntax.version"] = "V2",
            ["transforms.number.field"] = "after.n",
        },
    };

    // PostgreSQL refuses to run as root.
    private static Task<string> RunAsync(string program, params string[] arguments)
    {
        string[] user = Environment.IsPrivilegedProcess
            ? ["setpriv", "--reuid=postgres", "--regid=postgres", "--clear-groups"]
            : [];
        string path = Path.Combine(Directory.GetDirectories(Versions).Max()!, "bin", program);
        return Shell.RunAsync("env", ["--chdir=/", .. user, path, .. arguments], timeout: Workbench.Limit);
    }

    private Task<string> QueryAsync(string sql) =>
        RunAsync("psql", "-X", $"postgresql://shop@127.0.0.1:{_port}/postgres", "-c", sql);
}
