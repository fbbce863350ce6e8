namespace KRaftSharp.Tests.Interop.Stack;

/// <summary>A Flink job with state and an exactly-once sink.</summary>
internal sealed class FlinkApplication(string name, Workbench bench) : StatefulApplication(name, bench)
{
    private const string MainClass = "FlinkCount";

    private string? _savepoint;
    private int _sink;

    public override async Task InstallAsync()
    {
        await Jvm.UseJarsAsync("flink");
        await Jvm.CompileAsync(MainClass);
    }

    public override Task StartAsync(string bootstrap) => StartAsync(bootstrap, hasNewSink: false);

    public override async Task LeaveAsync(string nextBootstrap)
    {
        await Jvm.AskAsync("checkpoint");
        _savepoint = await Jvm.AskAsync("stop");
        await KillAsync();
    }

    public override async Task SaveAsync() => _savepoint = await Jvm.AskAsync("savepoint");

    public override Task RecoverAsync(string bootstrap) => StartAsync(bootstrap, hasNewSink: true);

    private Task StartAsync(string bootstrap, bool hasNewSink)
    {
        _sink += hasNewSink ? 1 : 0;
        string[] restore = _savepoint is null ? [] : [_savepoint, $"{hasNewSink}"];
        Jvm.Start(MainClass, [bootstrap, Folder, $"sink{_sink}", .. restore]);
        return Task.CompletedTask;
    }
}
