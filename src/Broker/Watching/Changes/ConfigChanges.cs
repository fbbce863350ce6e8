using System.Globalization;
using KRaftSharp.Broker.Events;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Broker.Watching.Changes;

/// <summary>Describes the requests that change configs and quotas as <see cref="Change"/>s with the old and the new
/// values, for the <see cref="ChangeWatch"/>.</summary>
internal static class ConfigChanges
{
    private const string Default = "the default";
    private const sbyte Set = 0;
    private const sbyte Delete = 1;
    private const sbyte Append = 2;

    private static readonly ChangeVerb Throttle = ChangeVerb.Alter with { IsOfPlacement = true };

    /// <summary>The verb for the configs of a new topic. A refusal gives no event for them, because the creation has
    /// its own.</summary>
    public static ChangeVerb Begin { get; } = new("began with", "");

    /// <summary>Returns null for any other request.</summary>
    public static IEnumerable<Change>? Of(IApiMessage request, MetadataImage image, EffectiveConfigs effective) =>
        request switch
        {
            IncrementalAlterConfigsRequest alter =>
                from resource in alter.Resources
                let edit = new Edit(new((ConfigResourceType)resource.ResourceType, resource.ResourceName), image)
                from config in resource.Configs
                select edit.Of(config.Name, config.ConfigOperation, config.Value, effective),
            AlterConfigsRequest replace =>
                replace.Resources.SelectMany(resource => Replacement(resource, image, effective)),
            AlterClientQuotasRequest quotas =>
                from entry in quotas.Entries.Index()
                from operation in entry.Item.Ops
                select Quota(entry.Item, Change.KeyAt(entry.Index), operation, image),
            _ => null,
        };

    public static Change OfNewTopic(string topic, string name, string? value)
    {
        ConfigResource resource = ConfigResource.Topic(topic);
        return new Change(About(resource), Begin, topic, $"{EventLog.Cut(name)}={Shown(resource, name, value)}");
    }

    public static string KeyOf(sbyte resourceType, string name) => $"{resourceType} {name}";

    // AlterConfigs, unlike IncrementalAlterConfigs, also resets each config of the resource that it does not name.
    private static IEnumerable<Change> Replacement(
        AlterConfigsRequest.AlterConfigsResource wanted, MetadataImage image, EffectiveConfigs effective)
    {
        Edit edit = new(new((ConfigResourceType)wanted.ResourceType, wanted.ResourceName), image);
        return wanted.Configs.Select(config => edit.Of(config.Name, Set, config.Value, effective)).Concat(
            image.Configs.Written(edit.Resource).Keys.Except(wanted.Configs.Select(static config => config.Name))
                .Select(name => edit.Of(name, Delete, null, effective)));
    }

    private static Change Quota(
        AlterClientQuotasRequest.EntryData entry, string key, AlterClientQuotasRequest.OpData operation,
        MetadataImage image)
    {
        QuotaKey quota = new(
            [
                .. entry.Entity.Select(static part => KeyValuePair.Create(part.EntityType, part.EntityName))
                    .OrderBy(static part => part.Key, StringComparer.Ordinal),
            ],
            operation.Key);
        double? before = image.ClientQuotas.Quotas.TryGetValue(quota, out double known) ? known : null;
        double? after = operation.Remove ? null : operation.Value;
        string entity =
            string.Join(", ", quota.Entity.Select(static part => $"{part.Key}={part.Value ?? "<default>"}"));
        return new Change(
            Change.Of($"quota {entity}") with { ShowsConfigs = true }, ChangeVerb.Alter, key,
            $"{EventLog.Cut(operation.Key)} from {Text(before)} to {Text(after)}")
        {
            IsIdle = before == after,
        };

        static string Text(double? value) => value?.ToString(CultureInfo.InvariantCulture) ?? "none";
    }

    private static NodeEvent About(ConfigResource resource)
    {
        NodeEvent about = resource.Type switch
        {
            ConfigResourceType.Topic => Change.OfTopic(resource.Name),
            ConfigResourceType.Group => Change.OfGroup(resource.Name),
            ConfigResourceType.Broker => Change.Of(resource.IsDefault ? "all brokers" : $"broker {resource.Name}"),
            ConfigResourceType.BrokerLogger => Change.Of($"loggers of node {resource.Name}"),
            ConfigResourceType.ClientMetrics => Change.Of($"client metrics {resource.Name}"),
            _ => Change.Of($"resource {resource.Name}"),
        };
        return about with { ShowsConfigs = true };
    }

    private static string? Shown(ConfigResource resource, string name, string? value) =>
        Secrets.Shown(resource.Type, name, value) switch
        {
            null => null,
            "" => "''",
            var shown => EventLog.Cut(shown),
        };

    private sealed record Edit(ConfigResource Resource, MetadataImage Image)
    {
        private readonly NodeEvent _about = About(Resource);

        public Change Of(string name, sbyte operation, string? value, EffectiveConfigs effective)
        {
            string? before = Image.Configs.Written(Resource).GetValueOrDefault(name);
            string? after = operation == Delete ? null : value;
            string? inherited = Resource.Type == ConfigResourceType.Topic && TopicConfigs.All.TryGet(name, out _)
                ? effective.TopicValue(Image.Configs, Resource.Name, name)
                : null;
            string from = Shown(Resource, name, before)
                ?? (inherited is null ? Default : $"{Shown(Resource, name, inherited)} ({Default})");
            string to = Shown(Resource, name, after) ?? Default;
            string detail = operation switch
            {
                // A node's log levels are not in the metadata, so the event cannot name the old level.
                Set or Delete when Resource.Type == ConfigResourceType.BrokerLogger => $" to {to}",
                Set when to == Secrets.Hidden && Secrets.Find(Resource.Type, name) is null => "",
                Set or Delete => $" from {from} to {to}",
                _ => $" from {from} by {(operation == Append ? "adding" : "removing")} {to}",
            };
            string key = KeyOf((sbyte)Resource.Type, Resource.Name);
            bool isThrottle = name.Contains(".replication.throttled.", StringComparison.Ordinal);
            return new Change(_about, isThrottle ? Throttle : ChangeVerb.Alter, key, EventLog.Cut(name) + detail)
            {
                // The balancer keeps its progress in configs. Its reassignments have events of their own.
                IsIdle = name.StartsWith(BalanceConfigs.RunPrefix, StringComparison.Ordinal)
                    || (operation is Set or Delete && before == after
                        && Resource.Type != ConfigResourceType.BrokerLogger),
            };
        }
    }
}
