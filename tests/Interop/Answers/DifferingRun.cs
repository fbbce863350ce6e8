using System.Text.Json.Nodes;

namespace KRaftSharp.Tests.Interop.Answers;

/// <summary>One case at one API version, in which the differential tester has found differences.</summary>
internal sealed class DifferingRun(JsonNode run)
{
    // Each has the form "step 2 Fetch v12: PATH: reference VALUE, candidate VALUE".
    private readonly string[] _differences = [.. run["differences"]?.AsArray().GetValues<string>() ?? []];

    public string Case => (string)run["case"]!;

    /// <summary>True if the first step that differs has met a node that does not know the topic.</summary>
    public bool IsTopicUnknown => _differences.TakeWhile(line => StepOf(line) == StepOf(_differences[0]))
        .Any(line => line.Split(", candidate ")[^1].Contains("UNKNOWN_TOPIC_", StringComparison.Ordinal));

    public override string ToString() => $"{Case} v{run["version"]}: {run["differences"] ?? run["verdict"]}";

    private static string StepOf(string difference) => difference.Split(':')[0];
}
