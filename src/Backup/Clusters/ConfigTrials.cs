using KRaftSharp.Client.Admin;
using KRaftSharp.Protocol;

namespace KRaftSharp.Backup.Clusters;

/// <summary>Finds out which topic configs a cluster accepts, with requests that only validate (trials).</summary>
/// <remarks>A hosted service can limit <c>retention.ms</c> or <c>max.message.bytes</c>, and tells its limits in no
/// other way. So a restore first tries all configs of a topic together. If they are rejected, it adds them one at a
/// time, to find those that it must leave out.</remarks>
/// <param name="existing">The topics that an earlier run has created.</param>
internal sealed class ConfigTrials(ClusterLink link, HashSet<string> existing, CancellationToken cancellation)
{
    private readonly Dictionary<string, string?> _reasons = [];

    /// <summary>Returns the cluster's reason for each config that the topic cannot have.</summary>
    public async Task<Dictionary<string, string>> RefusedAsync(NewTopic topic)
    {
        Dictionary<string, string> refused = [];
        if (await TryAsync(topic, topic.Configs) is null || await TryAsync(topic, []) is not null)
        {
            return refused;
        }

        // Some configs are valid only together with one that comes later in the list, so each rejected config is tried
        // a second time.
        Dictionary<string, string> accepted = [];
        foreach (var config in topic.Configs.Concat(topic.Configs).Where(one => !accepted.ContainsKey(one.Key)))
        {
            if (await TryAsync(topic, accepted.Append(config)) is { } reason)
            {
                refused[config.Key] = reason;
            }
            else
            {
                refused.Remove(config.Key);
                accepted.Add(config.Key, config.Value);
            }
        }

        return refused;
    }

    /// <summary>Returns the highest value that the cluster accepts for a key, or 0 if it accepts none.</summary>
    public async Task<int> HighestAsync(NewTopic topic, string key)
    {
        (int accepted, int refused) = (0, int.MaxValue);
        while (refused - accepted > 1)
        {
            int value = accepted + ((refused - accepted) / 2);
            (accepted, refused) =
                await TryAsync(topic, [new(key, $"{value}")]) is null ? (value, refused) : (accepted, value);
        }

        return accepted;
    }

    /// <summary>Returns the cluster's reason for rejecting these configs, or null. The result is cached, because most
    /// topics have the same configs.</summary>
    private async Task<string?> TryAsync(NewTopic topic, IEnumerable<KeyValuePair<string, string>> configs)
    {
        topic = topic with { Configs = configs.ToDictionary() };
        string key = $"{topic.ReplicationFactor} {string.Concat(topic.Configs)}";
        return _reasons.TryGetValue(key, out string? known)
            ? known
            : _reasons[key] = await link.RetryAsync(() => AskAsync(topic), cancellation);
    }

    private async Task<string?> AskAsync(NewTopic topic)
    {
        ConfigResource resource = ConfigResource.Topic(topic.Name);
        Dictionary<ConfigResource, IReadOnlyDictionary<string, string>> configs = new() { [resource] = topic.Configs };
        Outcome trial = existing.Contains(topic.Name)
            ? (await link.Admin.Configs.ReplaceAsync(configs, true, cancellation))[resource]
            : (await link.Admin.Topics.CreateAsync([topic], validateOnly: true, cancellation))[topic.Name];
        if (trial.Error is ErrorCode.PolicyViolation or ErrorCode.InvalidConfig or ErrorCode.InvalidRequest)
        {
            return trial.Text;
        }

        ClusterLink.ThrowIfFailed($"topic {topic.Name}", trial.Error, trial.Message);
        return null;
    }
}
