using KRaftSharp.Cli.Security;
using KRaftSharp.Client.Admin;
using KRaftSharp.Operations;
using KRaftSharp.Operations.Effects;

namespace KRaftSharp.Cli.Manifests;

/// <summary>Reads the file of <c>apply</c>. Its keys are the options of <c>topics</c>, <c>acls</c> and <c>quotas</c>.
/// </summary>
internal static class ManifestReader
{
    public static readonly string[] Sections = ["topics", "acls", "quotas"];

    private static readonly string[] EntityTypes = [QuotaEntity.User, QuotaEntity.ClientId, QuotaEntity.Ip];

    private static readonly AclResourceType[] ResourceTypes =
        [.. Enum.GetValues<AclResourceType>().Where(type => type != AclResourceType.Any)];

    private static readonly string[] AclKeys =
        ["principal", .. ResourceTypes.Select(KeyOf), "prefixed", "operations", "producer", "consumer", "host", "deny"];

    /// <exception cref="FormatException">The file is malformed. The message names the line.</exception>
    public static Manifest Parse(string file, string text) => Parse([(file, text)]);

    /// <summary>Reads several files as one: each section has the entries of all of them.</summary>
    /// <exception cref="FormatException">A file is malformed, or repeats an entry of another.</exception>
    public static Manifest Parse(IEnumerable<(string Name, string Text)> files)
    {
        YamlValue[] roots = [.. files.Select(file => YamlTree.Parse(file.Name, file.Text))];
        foreach (YamlValue root in roots)
        {
            root.AllowOnly(Sections);
            if (root.Map().Count == 0)
            {
                throw root.Error("the file has no topics, acls or quotas");
            }
        }

        Manifest manifest = new(
            Read<TopicEntry>(roots, "topics", item => [ReadTopic(item)]), Read(roots, "acls", ReadAcls),
            Read(roots, "quotas", ReadQuotas));
        RejectRepeated(manifest.Topics, topic => ($"topic '{topic.Name}'", topic.Place));
        RejectRepeated(manifest.Quotas, quota => ($"{quota.Key} of {quota.Entity}", quota.Place));
        return manifest;
    }

    public static string KeyOf(AclResourceType type) =>
        type == AclResourceType.User ? "user-principal" : AclOptions.ToKebabCase(type);

    private static Section<T>? Read<T>(YamlValue[] roots, string key, Func<YamlValue, IEnumerable<T>> read) =>
        roots.Select(root => root[key]).OfType<YamlValue>().ToArray() is [var first, ..] sections
            ? new([.. sections.SelectMany(section => section.List()).SelectMany(read)], first.Place)
            : null;

    private static void RejectRepeated<T>(Section<T>? section, Func<T, (string Name, string Place)> describe)
    {
        Dictionary<string, string> places = [];
        foreach ((string name, string place) in section?.Entries.Select(describe) ?? [])
        {
            if (!places.TryAdd(name, place))
            {
                throw new FormatException($"{place}: {name} is also in {places[name]}");
            }
        }
    }

    private static TopicEntry ReadTopic(YamlValue topic)
    {
        topic.AllowOnly("name", "partitions", "replication-factor", "configs", "allow-destructive");
        IEnumerable<Setting> configs =
            from config in topic["configs"]?.Map() ?? []
            where config.Key != Quorum.Configs.TopicConfigs.LiftedRetention // an older 'export' writes this note
            let text = string.Join(',', config.Value.OneOrMany().Select(item => item.Text()))
            let value = config.Value.Convert(text, one => ConfigUnits.Resolve(config.Key, one))
            select ClusterReader.IsThrottle(config.Key)
                ? throw config.Value.Error($"{config.Key} belongs to a running reassignment; remove it from the file")
                : new Setting(config.Key, value, config.Value.Place);
        return new(
            topic.Required("name").Text(), topic["partitions"]?.Count(int.MaxValue),
            topic["replication-factor"]?.Count(short.MaxValue), [.. configs], topic.Place)
        {
            AllowsDestructive = topic["allow-destructive"]?.Flag() == true,
        };
    }

    private static IEnumerable<AclEntry> ReadAcls(YamlValue acl)
    {
        acl.AllowOnly(AclKeys);
        YamlValue principal = acl.Required("principal");
        IEnumerable<AclOperation> operations =
            from item in acl["operations"]?.OneOrMany() ?? []
            from name in item.Text().Split(',')
            select AclOptions.OperationOf(name) is >= AclOperation.All and { } operation
                ? operation
                : throw item.Error($"an operation must be one of {AclOptions.OperationNames}, not '{name}'");
        AclRequest request = new(
            [principal.Convert(principal.Text(), KafkaPrincipal.Parse).ToString()],
            [.. ResourceTypes.SelectMany(type => NamesOf(type).Select(name => (type, name)))],
            [.. operations.Distinct()], new ClientRoles(Has("producer"), Has("consumer")))
        {
            Hosts = acl["host"] is { } host ? [host.Text()] : [],
            PatternType = Has("prefixed") ? AclPatternType.Prefixed : AclPatternType.Literal,
            Permission = Has("deny") ? AclPermission.Deny : AclPermission.Allow,
        };
        return acl.Convert(request, one => one.ToBindings()).Select(binding => new AclEntry(binding, acl.Place));

        bool Has(string key) => acl[key]?.Flag() == true;

        IEnumerable<string> NamesOf(AclResourceType type) => acl[KeyOf(type)] switch
        {
            null => [],
            var flag when type == AclResourceType.Cluster => flag.Flag() ? [AclBinding.ClusterName] : [],
            var names => names.OneOrMany().Select(
                name => name.Text() is [_, ..] text ? text : throw name.Error($"{name.Name} is empty")),
        };
    }

    private static IEnumerable<QuotaEntry> ReadQuotas(YamlValue quota)
    {
        var isEntity = quota.Map().ToLookup(pair => EntityTypes.Contains(pair.Key));
        if (isEntity.Count < 2)
        {
            throw quota.Error("a quota needs a user, client-id or ip, and a limit such as producer_byte_rate");
        }

        QuotaEntity entity = new(isEntity[true].Select(pair => KeyValuePair.Create(pair.Key, NameOf(pair.Value))));

        // The key decides which units its value may have, so the value of an unknown key is not parsed.
        // PlanEffects.OfKeys rejects that key later.
        return isEntity[false].Select(limit => new QuotaEntry(
            entity, limit.Key,
            QuotaEffects.OfKey(entity, limit.Key) is null
                ? limit.Value.Convert(limit.Value.Text(), text => QuotasCommand.ValueOf(limit.Key, text))
                : double.NaN,
            limit.Value.Place));
    }

    // The plain word "default" means the default entity, for which this returns null. The form {name: default} is for a
    // user or client that really has this name.
    private static string? NameOf(YamlValue entity)
    {
        if (!entity.IsMap)
        {
            return entity.Text() == QuotasCommand.DefaultName ? null : entity.Text();
        }

        entity.AllowOnly("name");
        return entity.Required("name").Text();
    }
}
