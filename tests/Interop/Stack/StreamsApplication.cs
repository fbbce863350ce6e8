namespace KRaftSharp.Tests.Interop.Stack;

/// <summary>Kafka Streams with a repartition topic and a store.</summary>
internal sealed class StreamsApplication(string name, Workbench bench, string protocol)
    : StatefulApplication(name, bench)
{
    private const string MainClass = "StreamsCount";

    public override async Task InstallAsync()
    {
        await Jvm.UseJarsAsync("streams", "client-4.4");
        await Jvm.CompileAsync(MainClass);
    }

    public override Task StartAsync(string bootstrap)
    {
        Jvm.Start(MainClass, bootstrap, Name, protocol, Folder);
        return Task.CompletedTask;
    }

    public override async Task RecoverAsync(string bootstrap)
    {
        await Bench.FollowAsync("-changelog", ("NEW", bootstrap), ("APP", Name), ("STATE_DIR", Folder));
        await StartAsync(bootstrap);
    }
}
