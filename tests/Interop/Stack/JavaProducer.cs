namespace KRaftSharp.Tests.Interop.Stack;

/// <summary>The idempotent producer of Kafka's client for Java.</summary>
internal sealed class JavaProducer(string name, Workbench bench) : Application(name, bench)
{
    private const string MainClass = "NumberWriter";

    public override async Task InstallAsync()
    {
        await Jvm.UseJarsAsync("client-4.4");
        await Jvm.CompileAsync(MainClass);
    }

    public override Task StartAsync(string bootstrap)
    {
        Jvm.Start(MainClass, bootstrap, Topic);
        return Task.CompletedTask;
    }

    public override Task FeedAsync(string[] numbers) => Jvm.AskAsync(string.Join(' ', numbers));
}
