namespace KRaftSharp.Tests.Interop.Stack;

/// <summary>A source from a file into the topic, and a sink from there into another file.</summary>
internal sealed class FileConnectors(string name, Workbench bench) : ConnectApplication(name, bench)
{
    private int? _repeatedUnderKills;

    private string Input => Path.Combine(Folder, "input");

    private string Output => Path.Combine(Folder, "output");

    public override async Task InstallAsync()
    {
        await Task.WhenAll(File.WriteAllTextAsync(Input, ""), File.WriteAllTextAsync(Output, ""));
        await Jvm.UseJarsAsync("connect-4.3", "connect");
    }

    public override Task FeedAsync(string[] numbers) => File.AppendAllLinesAsync(Input, numbers);

    // A sink may repeat records after a kill, but not after a planned move.
    public override async Task<string> CountSinkAsync(int last)
    {
        await Workbench.UntilAsync(
            async () => await CountAsync() is { Missing: > 0 } early ? $"the sink has {early}" : null);
        Tally tally = await CountAsync();
        Assert.Equal(new Tally(0, _repeatedUnderKills ??= tally.Repeated, 0), tally);
        return $"; its sink: {tally}";

        async Task<Tally> CountAsync() => Tally.Of(await File.ReadAllLinesAsync(Output), last);
    }

    protected override Dictionary<string, Dictionary<string, string>> Connectors(string bootstrap) => new()
    {
        ["source"] = new()
        {
            ["connector.class"] = "FileStreamSource",
            ["exactly.once.support"] = "required",
            ["file"] = Input,
            ["topic"] = Topic,
        },
        ["sink"] = new() { ["connector.class"] = "FileStreamSink", ["file"] = Output, ["topics"] = Topic },
    };
}
