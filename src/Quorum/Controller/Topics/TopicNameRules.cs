namespace KRaftSharp.Quorum.Controller.Topics;

/// <summary>The rules for topic names.</summary>
public static class TopicNameRules
{
    public const int MaxLength = 249;

    public const string ClusterMetadata = "__cluster_metadata";

    /// <summary>Tells if a topic holds the state of the brokers, which has no meaning in another cluster. Other names
    /// with two underscores belong to applications, such as connectors.</summary>
    public static bool IsBrokersOwn(string name) => name is ClusterMetadata or "__consumer_offsets"
        or "__transaction_state" or "__share_group_state" or "__remote_log_metadata";

    /// <summary>Validates a topic name. Returns Kafka's error message or null.</summary>
    public static string? Check(string name)
    {
        ArgumentNullException.ThrowIfNull(name);
        return name switch
        {
            "" => "Topic name is invalid: the empty string is not allowed",
            "." => "Topic name is invalid: '.' is not allowed",
            ".." => "Topic name is invalid: '..' is not allowed",
            { Length: > MaxLength } => $"Topic name is invalid: the length of '{name}' is longer than the max allowed "
                + $"length {MaxLength}",
            _ when !name.All(IsAllowed) => $"Topic name is invalid: '{name}' contains one or more characters other than"
                + " ASCII alphanumerics, '.', '_' and '-'",
            _ => null,
        };
    }

    private static bool IsAllowed(char c) => char.IsAsciiLetterOrDigit(c) || c is '.' or '_' or '-';
}
