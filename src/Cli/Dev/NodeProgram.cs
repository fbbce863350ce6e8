namespace KRaftSharp.Cli.Dev;

/// <summary>The command lines that format and run a node.</summary>
/// <param name="Server">The path of the config follows these words.</param>
internal sealed record NodeProgram(string[] Storage, string[] Server)
{
    public static NodeProgram OfThisTool() =>
        new([.. Programs.ThisTool, "storage"], [.. Programs.ThisTool, "server", "--config"]);

    /// <summary>Apache Kafka, with the class path and the option for logging that <c>scripts/cluster.sh</c> has found.
    /// </summary>
    public static NodeProgram OfKafka()
    {
        if (Variable("KRAFTSHARP_KAFKA_JARS") is not { } jars
            || Variable("KRAFTSHARP_KAFKA_LOGGING") is not { } logging)
        {
            throw new DevException("nodes of Apache Kafka start only from a clone of KRaftSharp, with cluster.sh");
        }

        // The JVM options of kafka-server-start.sh.
        string[] heap = (Variable("KAFKA_HEAP_OPTS") ?? "-Xms1G -Xmx1G")
            .Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);
        return new(
            ["java", "-cp", jars, logging, "kafka.tools.StorageTool"],
            [
                "java", .. heap, "-XX:+UseG1GC", "-XX:MaxGCPauseMillis=20", "-XX:InitiatingHeapOccupancyPercent=35",
                "-XX:+ExplicitGCInvokesConcurrent", "-cp", jars, logging, "kafka.Kafka",
            ]);
    }

    private static string? Variable(string name) =>
        Environment.GetEnvironmentVariable(name) is { Length: > 0 } value ? value : null;
}
