using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Operations.Effects;
using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Controller.Topics;
using ConfigSource = KRaftSharp.Quorum.Configs.ConfigSource;

namespace KRaftSharp.Cli.KafkaCommands;

/// <summary><c>kafka-configs</c>.</summary>
internal sealed class ConfigsTool : KafkaCommand
{
    public override string Syntax => $"""
        This tool describes and alters the config of a topic, client, user, broker, ip, client-metrics or group.
        {ControllerSyntax}
        --describe  Print the dynamic configs
        --all  Print static and default configs too
        --alter  Change configs
        --add-config PAIRS  The configs to set, such as a=1,b=[x,y]
        --add-config-file FILE  A properties file with the configs to set
        --delete-config KEYS  Comma-separated keys to reset
        --entity-type TYPE  topics, clients, users, brokers, broker-loggers, ips, client-metrics or groups
        --entity-name NAME  The entity of the matching --entity-type
        --entity-default  The default entity of the matching --entity-type
        --topic NAME  A topic
        --client ID  A client id
        --user NAME  A user
        --broker ID  A broker
        --broker-logger ID  The loggers of a broker
        --ip ADDRESS  An IP address
        --group ID  A group
        --client-metrics NAME  A client metrics subscription
        --client-defaults  The default of all client ids
        --user-defaults  The default of all users
        --broker-defaults  The default of all brokers
        --ip-defaults  The default of all addresses
        """;

    protected override async Task RunAsync()
    {
        string action = Args.Action("describe", "alter");
        Args.Exclude("describe", "add-config", "delete-config");
        int addresses = Args.Count("bootstrap-server", "bootstrap-controller");
        FailIf(addresses == 0, "Either --bootstrap-server or --bootstrap-controller must be specified.");
        FailIf(addresses == 2, "Only one of --bootstrap-server or --bootstrap-controller can be specified");
        ConfigEntity[] entities = ConfigEntity.Read(Args);
        await ((action, entities[0].ResourceType) switch
        {
            ("alter", _) => AlterAsync(entities),
            (_, { } type) => DescribeAsync(entities[0], type),
            _ => new QuotaConfigs(Admin, entities).DescribeAsync(Print),
        });
    }

    private static string SourceName(sbyte number) => (ConfigSource)number switch
    {
        <= ConfigSource.Unknown or > ConfigSource.Group => "UNKNOWN",
        ConfigSource.ClientMetrics => "DYNAMIC_CLIENT_METRICS_CONFIG",
        ConfigSource.Group => "DYNAMIC_GROUP_CONFIG",
        var source => $"{KafkaText.Constant(source)}_CONFIG",
    };

    private static IEnumerable<string> SplitOutsideBrackets(string text, char separator)
    {
        (int start, bool isInside) = (0, false);
        for (int i = 0; i <= text.Length; i++)
        {
            if (i == text.Length || (text[i] == separator && !isInside))
            {
                yield return text[start..i];
                start = i + 1;
            }
            else if (text[i] is '[' or ']')
            {
                isInside = text[i] == '[';
            }
        }
    }

    private Dictionary<string, string> ReadAdded()
    {
        FailIf(
            Args.Count("add-config", "add-config-file") == 2,
            "Only one of --add-config or --add-config-file must be specified");
        FailIf(
            !Args.Has("add-config", "add-config-file", "delete-config"),
            "At least one of --add-config, --add-config-file, or --delete-config must be specified with --alter");
        Dictionary<string, string> added = ReadProperties("add-config-file");
        foreach (string pair in Args["add-config"] is { } text ? SplitOutsideBrackets(text.TrimEnd(','), ',') : [])
        {
            string[] parts = [.. SplitOutsideBrackets(pair, '=')];
            FailIf(
                parts.Length != 2,
                "Invalid entity config: all configs to be added must be in the format \"key=val\" or "
                + "\"key=[val1,val2]\" to group values which contain commas.");
            added[parts[0].Trim()] = string.Concat(parts[1].Split('[', ']')).Trim();
        }

        string? wrong = added.Keys.FirstOrDefault(
            key => !key.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '$' or '.' or '_' or '-'));
        FailIf(wrong is not null, $"Invalid character found for config key: {wrong}");
        return added;
    }

    private async Task AlterAsync(ConfigEntity[] entities)
    {
        (Dictionary<string, string> added, string[] deleted) = (ReadAdded(), Args.Items("delete-config"));
        ConfigEntity entity = entities[0];
        if (entity.ResourceType is { } type)
        {
            ConfigResource resource = new(type, entity.Name!);
            if (type == ConfigResourceType.BrokerLogger)
            {
                string unknown = deleted.Concat(added.Keys)
                    .Except((await Admin.Configs.DescribeAsync(resource)).Select(logger => logger.Name)).Joined();
                FailIf(unknown != "", $"Invalid broker logger(s): {unknown}");
            }

            await Admin.Configs.AlterAsync(
                resource,
                [.. deleted.Select(ConfigChange.Delete), .. added.Select(one => ConfigChange.Set(one.Key, one.Value))]);
            await WarnOfUnreadKeysAsync(resource, added);
        }
        else
        {
            await new QuotaConfigs(Admin, entities).AlterAsync(added, deleted);
        }

        Print(entity.Name == ""
            ? $"Completed updating default config for {entity.Type} in the cluster."
            : $"Completed updating config for {entity.Singular} {entity.Name}.");
    }

    // A broker stores any key, so "Completed" alone would hide a misspelt one.
    private async Task WarnOfUnreadKeysAsync(ConfigResource resource, Dictionary<string, string> added)
    {
        if (resource.Type != ConfigResourceType.Broker || added.Count == 0)
        {
            return;
        }

        try
        {
            NodeFacts node = await ChangeFacts.AskNodeAsync(Admin, [.. added.Keys], Stopping) ?? new();
            foreach (Effect effect in
                added.Select(one => ConfigEffects.OfUnreadKey(resource, one.Key, node, one.Value)).OfType<Effect>())
            {
                Warn($"WARNING: {effect.Text}");
            }
        }
        catch (KafkaException)
        {
            // The change has been made, and a missing warning must not turn it into a failure.
        }
    }

    private async Task DescribeAsync(ConfigEntity entity, ConfigResourceType type)
    {
        if (type == ConfigResourceType.Topic && entity.Name is { } topic && TopicNameRules.Check(topic) is { } error)
        {
            throw new CommandException(error);
        }

        bool showsAll = Args.Has("all");
        if (entity.Name is { Length: > 0 } && !showsAll && !(await NamesAsync(type, entity.Name)).Contains(entity.Name))
        {
            Print($"The {entity.Singular} '{entity.Name}' doesn't exist and doesn't have dynamic config.");
            return;
        }

        ConfigResource[] resources = entity.Name is { } only
            ? [new(type, only)]
            : [.. (await NamesAsync(type)).Select(name => new ConfigResource(type, name))];
        var configs = await Admin.Configs.DescribeAsync(resources, new ConfigDetail { Synonyms = true });
        foreach (ConfigResource resource in resources)
        {
            Print(resource.Name == ""
                ? $"Default configs for {entity.Type} in the cluster are:"
                : $"{(showsAll ? "All" : "Dynamic")} configs for {entity.Singular} {resource.Name} are:");
            string own = $"DYNAMIC_{(resource.Name == "" ? "DEFAULT_" : "")}{KafkaText.Constant(type)}_CONFIG";
            foreach (ConfigEntry entry in configs[resource].Value.Where(x => showsAll || SourceName(x.Source) == own))
            {
                string synonyms = entry.Synonyms
                    .Select(one => $"{SourceName(one.Source)}:{one.Name}={one.Value ?? "null"}").Joined(", ");
                Print($"  {entry.Name}={entry.Value ?? "null"} sensitive={KafkaText.Lower(entry.IsSensitive)} "
                    + $"synonyms={{{synonyms}}}");
            }
        }
    }

    private async Task<IEnumerable<string>> NamesAsync(ConfigResourceType type, params string[] needed) => type switch
    {
        ConfigResourceType.Topic => (await Admin.Topics.ListAsync(includeInternal: true)).Select(topic => topic.Name),
        ConfigResourceType.Broker or ConfigResourceType.BrokerLogger =>
            (await Admin.Cluster.DescribeAsync()).Brokers.Select(broker => $"{broker.Id}").Append(""),
        ConfigResourceType.Group =>
            (await ListGroupsAsync(needed)).Select(group => group.Id).Union(await ConfiguredNamesAsync(type)),
        _ => await ConfiguredNamesAsync(type),
    };

    private async Task<IEnumerable<string>> ConfiguredNamesAsync(ConfigResourceType type)
    {
        try
        {
            return (await Admin.Configs.ListResourcesAsync([type])).Select(resource => resource.Name);
        }
        catch (KafkaException error) when (type == ConfigResourceType.Group
            && error.Code is ErrorCode.ClusterAuthorizationFailed or ErrorCode.UnsupportedVersion)
        {
            return [];
        }
    }
}
