using KRaftSharp.Protocol;

namespace KRaftSharp.Operations;

/// <summary>An operation has refused its input, and has changed nothing. Each front end shows it in its own way.
/// </summary>
/// <param name="message">A clause without a capital or a full stop, which names no option or field.</param>
/// <param name="remedy">The same kind of clause.</param>
internal sealed class RefusalException(ErrorCode error, string message, string remedy) : Exception(message)
{
    public ErrorCode Error => error;

    public string Remedy => remedy;

    /// <summary>The topic that does not exist, if that is the cause.</summary>
    public string? UnknownTopic { get; private init; }

    public static RefusalException OfTopic(string topic) =>
        new(ErrorCode.UnknownTopicOrPartition, $"there is no topic {topic}", "check its name")
        {
            UnknownTopic = topic,
        };

    public static RefusalException OfPartition(string topic, int count, int partition) => new(
        ErrorCode.UnknownTopicOrPartition, $"topic '{topic}' has partitions 0 to {count - 1}, not {partition}",
        $"'kraftsharp topics describe {topic}' shows them");
}
