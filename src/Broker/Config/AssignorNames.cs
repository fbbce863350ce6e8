namespace KRaftSharp.Broker.Config;

/// <summary>The built-in server-side assignors. A config lists them by name or by Kafka's class name.</summary>
internal static class AssignorNames
{
    private const string Package = "org.apache.kafka.coordinator.group.";

    private static readonly Assignor[] BuiltIn =
    [
        new("consumer", "uniform", Package + "assignor.UniformAssignor"),
        new("consumer", "range", Package + "assignor.RangeAssignor"),
        new("share", "simple", Package + "assignor.SimpleAssignor"),
        new("streams", "sticky", Package + "streams.assignor.StickyTaskAssignor"),
    ];

    /// <summary>Returns the name for the class of a built-in assignor, and any other entry unchanged.</summary>
    public static string Normalize(string entry) => BuiltIn.FirstOrDefault(one => one.Class == entry)?.Name ?? entry;

    /// <summary>Checks the assignors of one kind of group. Returns the error, or null.</summary>
    public static string? Check(NodeConfig config, string kind)
    {
        string key = kind switch
        {
            "consumer" => "group.consumer.assignors",
            "share" => "group.share.assignors",
            _ => "group.streams.assignors",
        };
        string[] known = [.. BuiltIn.Where(one => one.Kind == kind).Select(one => one.Name)];
        IReadOnlyList<string> entries = config.GetList(key);
        return entries.Select(Normalize).Intersect(known).Count() == entries.Count
            ? null
            : $"Invalid value {string.Join(',', entries)} for configuration {key}: it may list only the built-in "
                + $"assignors ({string.Join(", ", known)}), each once";
    }

    private sealed record Assignor(string Kind, string Name, string Class);
}
