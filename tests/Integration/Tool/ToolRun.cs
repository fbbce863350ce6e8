using System.Text.Json;

namespace KRaftSharp.Tests.Integration.Tool;

/// <summary>The exit code and the output of a tool command.</summary>
public sealed record ToolRun(int Code, string Output, string Error)
{
    /// <summary>The output as JSON; it must be one document.</summary>
    public JsonElement Json
    {
        get
        {
            Assert.True(Code == 0, $"code {Code}: {Error}");
            return JsonElement.Parse(Output);
        }
    }

    /// <summary>The lines of the output, each in its columns; the command must have succeeded.</summary>
    public string[][] Rows
    {
        get
        {
            Assert.True(Code == 0, $"code {Code}: {Error}");
            return [.. Output.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => line.Split('\t'))];
        }
    }

    // A record prints all its properties, and those above throw for a failed command.
    public override string ToString() => $"code {Code}\n{Output}{Error}";
}
