namespace KRaftSharp.Broker.Config;

/// <summary>Reads <c>replica.selector.class</c> (KIP-392).</summary>
internal static class ReplicaSelectorConfig
{
    public const string Key = "replica.selector.class";
    public const string RackAware = "org.apache.kafka.common.replica.RackAwareReplicaSelector";

    /// <exception cref="NodeConfigException">The key names another class.</exception>
    public static bool IsRackAware(NodeConfig config) => config.GetString(Key)?.Trim() switch
    {
        null or "" => false,
        RackAware => true,
        var other => throw new NodeConfigException(
            $"Invalid value {other} for configuration {Key}: this broker cannot load Java classes. Use {RackAware}, "
            + "which is built in, or remove the setting to serve all reads from the leader."),
    };
}
