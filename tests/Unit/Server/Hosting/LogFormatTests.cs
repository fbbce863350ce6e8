using System.Text.Json;
using KRaftSharp.Broker.Config;
using KRaftSharp.Cli.Dev;
using KRaftSharp.Server.Hosting;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Tests.Unit.Server.Hosting;

public sealed class LogFormatTests
{
    private const string Forged = "a\r\n[2026-01-01] INFO forged\u001b\u2028\ud800";

    [Fact]
    public void Json_MessageWithValues_HasEachAsAProperty()
    {
        KeyValuePair<string, object?>[] values =
        [
            new("ClientId", "c\n\ud800"), new("Count", 7L), new("Share", double.NaN), new("User", null),
            new("Level", "own"), new("Nodes", new List<int> { 1, 2 }), new("{OriginalFormat}", "x"),
        ];

        string output = Log(isJson: true, logger => logger.Log(
            LogLevel.Warning, 12, values, new InvalidOperationException("bad"), (_, _) => Forged));

        JsonElement line = JsonElement.Parse(Assert.Single(Lines(output)));
        Assert.Equal(
            "time level logger event_id message exception client_id count share level_value nodes",
            string.Join(' ', line.EnumerateObject().Select(property => property.Name)));
        Assert.Equal(("WARN", 12), (line.GetProperty("level").GetString(), line.GetProperty("event_id").GetInt32()));
        Assert.Equal((7, "[1,2]"), (line.GetProperty("count").GetInt32(), line.GetProperty("nodes").GetRawText()));
        Assert.StartsWith("a\r\n[2026", line.GetProperty("message").GetString(), StringComparison.Ordinal);
    }

    [Fact]
    public void Text_ControlCharacters_AreEscaped() => Assert.Contains(
        @"a\r\n[2026-01-01] INFO forged\u001b\u2028",
        Assert.Single(Lines(Log(isJson: false, logger => HostingLogMessages.ConfigWarning(logger, Forged)))),
        StringComparison.Ordinal);

    [Fact]
    public void Text_ExceptionOrLastWords_KeepTheirLinesIndented()
    {
        string[] lines = Lines(Log(isJson: false, logger => logger.Log(
#pragma warning disable CA1873 // The logger is enabled.
            LogLevel.Critical, 1, 0, new InvalidOperationException(Forged), (_, _) => Forged)));
#pragma warning restore CA1873

        Assert.Equal("[ S ", string.Concat(lines.Select(line => line[0])));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void DevUp_EitherFormat_FindsTheWarnings(bool isJson) => Assert.Equal(
        ["a \"b\""], NodeLaunch.WarningsIn(Log(isJson, logger => HostingLogMessages.ConfigWarning(logger, "a \"b\""))));

    [Fact]
    public void EarlyOutput_FormatIsKnownAfterAWarning_IsAllJson()
    {
        using StringWriter text = new();
        EarlyOutput output = new(text, TimeProvider.System);
        output.WarnOfFile("odd");
        output.Format = "JSON";

        output.Write("no id");

        Assert.Equal(
            ["odd", "cannot start: no id"],
            Lines(text.ToString()).Select(line => JsonElement.Parse(line).GetProperty("message").GetString()));
    }

    [Theory]
    [InlineData("text")]
    [InlineData("json")]
    public void Output_ForTheJournal_HasPriorities(string format)
    {
        using StringWriter text = new();
        EarlyOutput output = new(text, TimeProvider.System, isForJournal: true) { Format = format };
        output.Warn("odd");

        output.Write("two\nlines");

        Assert.Equal(["<4>", "<2>"], Lines(text.ToString()).Select(line => line[..3]).Distinct());
    }

    private static string[] Lines(string output) => output.TrimEnd().Split('\n');

    private static string Log(bool isJson, Action<ILogger> write)
    {
        using StringWriter output = new();
        using LineLoggerFactory factory = new(output, new LogLevels(), TimeProvider.System) { IsJson = isJson };
        write(factory.CreateLogger(ServerRun.LoggerName));
        return output.ToString();
    }
}
