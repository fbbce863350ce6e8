using System.Collections.Concurrent;
using System.Diagnostics;
using KRaftSharp.Broker.Config;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol.Properties;
using KRaftSharp.Server.Hosting;
using KRaftSharp.Testing.Nodes;
using KRaftSharp.Testing.Storage;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Tests.Integration.Hosting;

/// <summary>A node that reads a config file at each start, and that a test can kill. Collects its log output.</summary>
internal sealed class FileNode(int id, string folder) : ILoggerFactory, ILogger
{
    private Func<Task>? _kill;
    private KafkaServer? _server;

    public int Id => id;

    public string Folder => folder;

    public string ConfigFile => $"{folder}/server.properties";

    public int ClientPort { get; } = TestServer.FreePort();

    public int BrokerPort { get; } = TestServer.FreePort();

    public int ControllerPort { get; } = TestServer.FreePort();

    public int OtherPort { get; } = TestServer.FreePort();

    public ConcurrentQueue<string> Lines { get; } = [];

    /// <summary>The variables of a process of its own. Null to run the node in the process of the tests.</summary>
    public Dictionary<string, string>? Variables { get; set; }

    /// <summary>True once a node in this process has reached the quorum since its start.</summary>
    public bool HasMetadata => _server?.Node.Image.Provenance.EndOffset > 0;

    public NodeConfig ReadConfig() => NodeConfig.Parse(PropertyText.Parse(File.ReadAllText(ConfigFile)));

    /// <summary>Adds lines to the file, which override the earlier ones.</summary>
    public void Edit(string lines) => File.AppendAllText(ConfigFile, $"{lines}\n");

    /// <summary>Completes when the node serves.</summary>
    public Task StartAsync()
    {
        Lines.Clear();
        return Variables is null ? StartHereAsync() : StartProcessAsync(Variables);
    }

    public Task KillAsync() => Interlocked.Exchange(ref _kill, null)?.Invoke() ?? Task.CompletedTask;

    ILogger ILoggerFactory.CreateLogger(string categoryName) => this;

    void ILoggerFactory.AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

    void IDisposable.Dispose() => Lines.Clear();

    IDisposable? ILogger.BeginScope<TState>(TState state) => null;

    bool ILogger.IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Warning;

    void ILogger.Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception,
        Func<TState, Exception?, string> formatter) => Lines.Enqueue(formatter(state, exception));

    private async Task StartHereAsync()
    {
        NodeLifetime life = new();
        KillableStorage files = new(new DiskStorage(), life);
        ServerServices services = ServerServices.None with
        {
            Storage = files,
            Time = new NodeTime(TimeProvider.System, life),
            Transport = inner => new NodeTransport(inner, life),
            Connection = inner => new NodeStream(inner, life),
            ReadConfig = _ => ReadConfig(),
        };
        KafkaServer server = _server =
            new(ReadConfig(), this, error => Lines.Enqueue($"fatal: {error}"), null, services);
        _kill = async () =>
        {
            life.Kill();
            await server.CloseSocketsAsync();
            files.CloseAll();
        };
        await server.StartAsync();
    }

    private async Task StartProcessAsync(Dictionary<string, string> variables)
    {
        ProcessStartInfo info = new("dotnet", [typeof(Cli.Tool).Assembly.Location, "server", "--config", ConfigFile])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        foreach ((string name, string value) in variables)
        {
            info.Environment[name] = value;
        }

        Process process = Process.Start(info)!;
        TaskCompletionSource started = new(TaskCreationOptions.RunContinuationsAsynchronously);
        process.OutputDataReceived += Collect;
        process.ErrorDataReceived += Collect;
        process.BeginOutputReadLine();
        process.BeginErrorReadLine();
        Task ended = process.WaitForExitAsync();
        _kill = async () =>
        {
            process.Kill();
            await ended;
            process.Dispose();
        };
        if (await Task.WhenAny(started.Task, ended) == ended)
        {
            throw new IOException($"node {id} has ended:\n{string.Join('\n', Lines)}");
        }

        void Collect(object sender, DataReceivedEventArgs line)
        {
            Lines.Enqueue(line.Data ?? "");
            if (line.Data?.Contains("Kafka Server started", StringComparison.Ordinal) == true)
            {
                started.TrySetResult();
            }
        }
    }
}
