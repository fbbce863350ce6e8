using System.CommandLine;
using KRaftSharp.Server.Admin.Json;

namespace KRaftSharp.Cli.Activity;

/// <summary>The options that <c>events</c> and <c>clients</c> share.</summary>
internal sealed class ActivityFilters
{
    private readonly Option<string> _topic = new("--topic") { Description = "Only those of this topic" };
    private readonly Option<string> _group = new("--group") { Description = "Only those of this group" };
    private readonly Option<string> _client = new("--client") { Description = "Only those with this client id" };
    private readonly Option<string> _since = new("--since") { Description = $"Not older than: {TimeText.Examples}" };

    public Command AddTo(Command command, ClusterOptions options)
    {
        Array.ForEach([_topic, _group, _client, _since], command.Options.Add);
        return options.AddTo(command);
    }

    public ActivityQuery QueryOf(ToolContext context) => new(
        Topic: context.Value(_topic), Group: context.Value(_group), Client: context.Value(_client),
        SinceMs: context.Value(_since) is { } since ? context.Time(since).ToUnixTimeMilliseconds() : 0);
}
