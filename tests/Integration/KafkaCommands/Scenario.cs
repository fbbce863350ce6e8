using KRaftSharp.Testing;
using KRaftSharp.Tests.Integration.Tool;

namespace KRaftSharp.Tests.Integration.KafkaCommands;

/// <summary>Replays one file of recorded calls, with its own folder and its own suffix for names.</summary>
internal sealed class Scenario(CommandCluster cluster) : IDisposable
{
    private const int MaxPauseMs = 15_000;

    public static readonly string Cases = Path.Combine(AppContext.BaseDirectory, "KafkaCommands", "Cases");

    private readonly string _folder = Directory.CreateTempSubdirectory("kraftsharp-commands-").FullName;
    private readonly string _suffix = $"r{Guid.NewGuid():N}"[..7];

    private IEnumerable<string> Brokers => cluster.Nodes.Select(node => $"127.0.0.1:{node.ClientPort}");

    private (string Name, string Value)[] Placeholders =>
    [
        ("{D}", _folder), ("{F}", Path.Combine(Cases, "files")), ("{R}", _suffix),
        .. Brokers.Select(address => ("{N}", address)), ("{B}", cluster.Bootstrap), ("{BB}", string.Join(',', Brokers)),
        .. cluster.Nodes.Select(node => ("{C}", $"127.0.0.1:{node.ControllerPort}")),
    ];

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    /// <summary>Returns the differences from the recording; empty if there are none.</summary>
    public async Task<string> ReplayAsync(string text)
    {
        using CancellationTokenSource stopping = new();
        List<Task> background = [];
        List<string?> differences = [];
        foreach (RecordedCall call in RecordedCall.Parse(text))
        {
            foreach ((string name, string content) in call.Files)
            {
                await File.WriteAllTextAsync(Path.Combine(_folder, name), Fill(content));
            }

            await cluster.SettleAsync();
            if (call.IsBackground)
            {
                background.Add(CommandCluster.RunAsync(CommandOf(call), "", stopping.Token));
                continue;
            }

            differences.Add(await CompareAsync(call));
        }

        await stopping.CancelAsync();
        await Task.WhenAll(background);
        Assert.NotEmpty(differences);
        return string.Join('\n', differences.OfType<string>());
    }

    private async Task<string?> CompareAsync(RecordedCall call)
    {
        for (int pauseMs = 10; ; pauseMs *= 2)
        {
            ToolRun run =
                await CommandCluster.RunAsync(CommandOf(call), Fill(call.Input)).WaitAsync(Wait.Timeout);
            ToolRun masked = new(run.Code, Mask(run.Output), Mask(run.Error));
            if (!call.IsEarly(masked) || pauseMs > MaxPauseMs)
            {
                return call.FindDifference(masked);
            }

            await Task.Delay(pauseMs);
        }
    }

    // The path of the clone can have spaces.
    private string CommandOf(RecordedCall call) => Fill(call.CommandLine.Replace("{F}", "\"{F}\""));

    private string Fill(string text) => Placeholders.Aggregate(text, (all, one) => all.Replace(one.Name, one.Value));

    private string Mask(string text) => Placeholders.Aggregate(text, (all, one) => all.Replace(one.Value, one.Name));
}
