using KRaftSharp.Client.Admin;

namespace KRaftSharp.Cli.KafkaCommands;

/// <summary>An entity whose configs <c>kafka-configs</c> describes or alters, such as a topic or a user.</summary>
/// <param name="Type">The plural name of the type, such as <c>topics</c>.</param>
/// <param name="Name">Empty for the default entity; null for all entities.</param>
internal sealed record ConfigEntity(string Type, string? Name)
{
    public const string Users = "users";
    public const string Ips = "ips";
    private const string Topics = "topics";
    private const string Clients = "clients";
    private const string Brokers = "brokers";
    private const string ClientMetrics = "client-metrics";
    private const string Groups = "groups";
    private const string Loggers = "broker-loggers";

    private static readonly string[] Types = [Topics, Clients, Users, Brokers, Ips, ClientMetrics, Groups, Loggers];

    public string Singular => Type[..^1];

    /// <summary>The type of the config resource; null for an entity that has quotas.</summary>
    public ConfigResourceType? ResourceType => Type switch
    {
        Topics => ConfigResourceType.Topic,
        Brokers => ConfigResourceType.Broker,
        Loggers => ConfigResourceType.BrokerLogger,
        ClientMetrics => ConfigResourceType.ClientMetrics,
        Groups => ConfigResourceType.Group,
        _ => null,
    };

    public string QuotaType => Type == Clients ? QuotaEntity.ClientId : Singular;

    public bool IsNode => Type is Brokers or Loggers;

    /// <summary>
    /// Returns the entities that the command line names. There is one, or two for a quota that applies to a user with a
    /// certain client id.
    /// </summary>
    public static ConfigEntity[] Read(KafkaArguments args)
    {
        string[] names =
            [.. args.Given.Where(one => one.Name is "entity-name" or "entity-default").Select(one => one.Value)];
        ConfigEntity[] flagged =
        [
            .. Types.Select(type => new ConfigEntity(type, args[type == ClientMetrics ? type : type[..^1]]))
                .Where(one => one.Name is not null),
            .. Types.Where(type => args.Has($"{type[..^1]}-defaults")).Select(type => new ConfigEntity(type, "")),
        ];
        ConfigEntity[] all =
        [
            .. args.All("entity-type").Select((type, i) => new ConfigEntity(type, names.ElementAtOrDefault(i))),
            .. flagged,
        ];
        all.Select(one => one.Type).RejectDuplicates("Duplicate entity type(s) specified");
        CommandException.ThrowIf(all.Length == 0, "At least one entity type must be specified");
        CommandException.ThrowIf(
            all.Length > 1 && all.Any(one => one.Type is not (Users or Clients)),
            "Only 'users' and 'clients' entity types may be specified together");
        CommandException.ThrowIf(
            flagged.Length > 0 && args.Has("entity-type", "entity-name", "entity-default"),
            "--entity-{type,name,default} should not be used in conjunction with specific entity flags");
        CommandException.ThrowIf(
            names.Length > all.Length && (args.Has("alter") || all[0].ResourceType is null),
            "More entity names specified than entity types: one must be specified for every entity type");
        string? error = all.Select(one => one.Check(args.Has("alter"))).FirstOrDefault(one => one is not null);
        return error is null ? all : throw new CommandException(error);
    }

    private string? Check(bool alters)
    {
        bool hasDefault = Type is Users or Clients or Brokers or Ips;
        return Name switch
        {
            _ when !Types.Contains(Type) => $"Invalid entity type {Type}, the entity type must be one of "
                + $"{Types.Joined(", ")} with a --bootstrap-server or --bootstrap-controller argument",
            null when alters && hasDefault =>
                "An entity-name or default entity must be specified with --alter of users, clients, brokers or ips",
            null or "" when alters && !hasDefault => $"An entity name must be specified with --alter of {Type}",
            "" when !hasDefault => $"--entity-default must not be specified with --describe of {Type}",
            null when Type == Loggers => $"An entity name must be specified with --describe of {Type}",
            null or "" => null,
            _ when IsNode && !int.TryParse(Name, out _) =>
                $"The entity name for {Type} must be a valid integer broker id, but it is: {Name}",
            _ when Type == Ips && !KafkaErrors.IsResolvable(Name) =>
                $"The entity name for {Type} must be a valid IP or resolvable host, but it is: {Name}",
            _ => null,
        };
    }
}
