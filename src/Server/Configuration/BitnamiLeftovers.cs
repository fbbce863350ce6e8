using KRaftSharp.Broker.Config;
using KRaftSharp.Quorum.Configs;

namespace KRaftSharp.Server.Configuration;

/// <summary>The bitnami/kafka image ignores most settings whose variable lacks CFG, so a file that works there can
/// have leftovers, such as KAFKA_LOG_RETENTION_MS beside KAFKA_CFG_LOG_RETENTION_HOURS. Here a leftover gives way if
/// it contradicts a CFG variable or makes the config invalid. Otherwise it applies, because running nodes can rely on
/// that. Each gets a warning.</summary>
internal sealed class BitnamiLeftovers
{
    /// <summary>The key in which our image lists the user's variables, before it removes CFG from them.</summary>
    private const string ImageVariables = "kraftsharp.image.variables";

    // The settings that Bitnami's image also reads without CFG.
    private static readonly string[] Followed =
    [
        "advertised.listeners", "auto.create.topics.enable", "broker.id", GivenKeys.Voters,
        "default.replication.factor", "delete.topic.enable", "inter.broker.listener.name",
        "listener.security.protocol.map", "listeners", "log.dirs", "log.flush.interval.messages",
        "log.flush.interval.ms", "log.retention.bytes", "log.retention.hours", "log.segment.bytes", "message.max.bytes",
        "node.id", "num.io.threads", "num.network.threads", "num.partitions", "num.recovery.threads.per.data.dir",
        "offsets.topic.replication.factor", "process.roles", "socket.receive.buffer.bytes", "socket.request.max.bytes",
        "socket.send.buffer.bytes", "ssl.endpoint.identification.algorithm", "transaction.state.log.min.isr",
        "transaction.state.log.replication.factor",
    ];

    // The variable's name for each leftover key that contradicts nothing.
    private readonly SortedDictionary<string, string> _names = new(StringComparer.Ordinal);
    private readonly List<string> _contradictions = [];

    /// <summary>Notes the leftovers of a source, and returns it without those that contradict a CFG variable.</summary>
    public Dictionary<string, string> Sift(Dictionary<string, string> source)
    {
        Dictionary<string, string> kept = new(source, StringComparer.Ordinal);
        kept.Remove(ImageVariables, out string? list);
        Dictionary<string, string> written =
            EnvironmentProperties.Parse((list ?? "").Split(',').Select(name => KeyValuePair.Create(name, name)));
        foreach ((string key, string name) in written.Where(one => IsLeftover(one.Key)))
        {
            // The user has set the variable both with and without CFG, to the same value, and our image has merged the
            // two. That needs no warning.
            if (written.ContainsKey(BitnamiKeys.Prefix + key) && !source.ContainsKey(BitnamiKeys.Prefix + key))
            {
                continue;
            }

            if (InAllUnits(key).Select(one => BitnamiKeys.Prefix + one).FirstOrDefault(written.ContainsKey) is { } cfg)
            {
                kept.Remove(key);
                _contradictions.Add(Ignored(name, $"{written[cfg]} sets the same"));
            }
            else
            {
                _names[key] = name;
            }
        }

        return kept;
    }

    /// <summary>Returns the setup with the leftovers that leave it valid, and with the warnings.</summary>
    /// <param name="completeWithout">Makes the setup without the given keys.</param>
    /// <exception cref="NodeConfigException">The config is invalid for another reason.</exception>
    public NodeSetup Complete(Func<string[], NodeSetup> completeWithout)
    {
        try
        {
            return WithWarnings(completeWithout([]), []);
        }
        catch (NodeConfigException error) when (_names.Count > 0)
        {
            // The node may need some of the leftovers. So first try without one at a time, beginning with those that
            // the error names, and only then without all of them.
            string[] named = [.. _names.Keys.Where(key => error.Message.Contains(key, StringComparison.Ordinal))];
            string[][] attempts = [.. named.Union(_names.Keys).Select(key => new[] { key }), [.. _names.Keys]];
            if (Array.Find(attempts, keys => ErrorWithout(keys) is null) is not { } dropped)
            {
                throw;
            }

            Dictionary<string, string> causes = dropped.ToDictionary(key => key, _ => "");
            foreach (string key in dropped)
            {
                causes.Remove(key);
                if (ErrorWithout([.. causes.Keys]) is { } cause)
                {
                    causes[key] = cause;
                }
            }

            return WithWarnings(completeWithout([.. causes.Keys]), causes);
        }

        string? ErrorWithout(string[] keys)
        {
            try
            {
                completeWithout(keys);
                return null;
            }
            catch (NodeConfigException error)
            {
                return error.Message;
            }
        }
    }

    private static bool IsLeftover(string key) => !Followed.Contains(key)
        && (BrokerConfigs.All.TryGet(key, out _) || key is OwnConfigs.SuperUsers or OwnConfigs.AllowWithoutAcl
            || key.StartsWith("listener.name.", StringComparison.Ordinal));

    /// <summary>Returns a key, and those that give the same setting in another unit.</summary>
    private static IEnumerable<string> InAllUnits(string key) => TopicConfigs.All.All.Select(one => one.Synonyms)
        .Where(units => units.Any(unit => unit.Factor != 1) && units.Any(unit => unit.Name == key))
        .SelectMany(units => units.Select(unit => unit.Name)).Prepend(key);

    private static string Ignored(string name, string cause) =>
        $"{name} is ignored, as in Bitnami's image, because {cause.TrimEnd('.')}. Remove it.";

    /// <param name="causes">The error that each dropped key would cause.</param>
    private NodeSetup WithWarnings(NodeSetup setup, Dictionary<string, string> causes) => setup with
    {
        Warnings =
        [
            .. setup.Warnings,
            .. _contradictions,
            .. _names.Select(one => causes.TryGetValue(one.Key, out string? cause)
                ? Ignored(one.Value, $"it would stop the start: {cause}")
                : $"{one.Value} applies here, although Bitnami's image ignores it. Remove it, or begin its name with "
                    + "KAFKA_CFG_."),
        ],
    };
}
