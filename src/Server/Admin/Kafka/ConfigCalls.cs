using KRaftSharp.Operations;
using KRaftSharp.Operations.Effects;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Server.Admin.Http;

namespace KRaftSharp.Server.Admin.Kafka;

/// <summary>Reads and changes the configs of topics, brokers and groups.</summary>
internal sealed class ConfigCalls(KafkaGateway kafka)
{
    /// <summary>Awaits a change of configs, and adds to its rejection the key that a mistyped one may stand for.
    /// </summary>
    public static async Task SuggestOnErrorAsync(
        Client.Admin.ConfigResourceType type, IEnumerable<(string Key, string? Value)> settings, Task change)
    {
        try
        {
            await change;
        }
        catch (AdminHttpException error) when (error.Error is ErrorCode.InvalidConfig or ErrorCode.InvalidRequest
            && ConfigEffects.Suggest(type, settings) is { } question)
        {
            throw AdminHttpException.Of(error.Error, $"{error.Message}. {question}");
        }
    }

    /// <summary>Replaces a value with a unit, such as 30d, by the plain number.</summary>
    /// <exception cref="AdminHttpException">The value is no amount of the key's kind.</exception>
    public static string? Resolve(string key, string? value)
    {
        try
        {
            return value is null ? null : ConfigUnits.Resolve(key, value);
        }
        catch (FormatException error)
        {
            throw AdminHttpException.BadRequest(error.Message);
        }
    }

    /// <summary>Describes the configs of one resource.</summary>
    /// <param name="name">A topic, a broker's id, or empty for the defaults of all brokers.</param>
    /// <exception cref="AdminHttpException">The resource does not exist.</exception>
    public async Task<IReadOnlyList<DescribedConfig>> DescribeAsync(
        ConfigResourceType type, string name, IReadOnlyList<string>? keys = null) =>
        (await DescribeAsync(type, [name], keys))[0].Configs;

    /// <summary>Describes several resources of one type. The configs of each are sorted by name.</summary>
    public async Task<IReadOnlyList<(string Name, IReadOnlyList<DescribedConfig> Configs)>> DescribeAsync(
        ConfigResourceType type, IReadOnlyList<string> names, IReadOnlyList<string>? keys = null)
    {
        if (names.Count == 0)
        {
            return [];
        }

        DescribeConfigsRequest request = new() { IncludeSynonyms = true };
        foreach (string name in names)
        {
            request.Resources.Add(new DescribeConfigsRequest.DescribeConfigsResource
            {
                ResourceType = (sbyte)type,
                ResourceName = name,
                ConfigurationKeys = keys is null ? null : [.. keys],
            });
        }

        return await kafka.CallAsync(TargetOf(type, names[0]), request, (DescribeConfigsResponse response) =>
            response.Results.ConvertAll<(string, IReadOnlyList<DescribedConfig>)>(result =>
            {
                AdminHttpException.ThrowIf(result.ErrorCode, result.ErrorMessage);
                return (result.ResourceName, [.. result.Configs
                    .Select(DescribedConfig.From)
                    .OrderBy(config => config.Name, StringComparer.Ordinal)]);
            }));
    }

    /// <summary>Changes the configs of one resource atomically. A null value resets the key.</summary>
    /// <exception cref="AdminHttpException">A name or value is invalid.</exception>
    public async Task AlterAsync(
        ConfigResourceType type, string name, IEnumerable<ConfigValueUpdate> changes, bool validateOnly)
    {
        IncrementalAlterConfigsRequest request =
            AdminMessages.AlterConfigs(new(type, name), changes.Select(change => (change.Name, change.Value)));
        request.ValidateOnly = validateOnly;
        await kafka.CallAsync(TargetOf(type, name), request, (IncrementalAlterConfigsResponse response) =>
        {
            AdminHttpException.ThrowIf(response.Responses[0].ErrorCode, response.Responses[0].ErrorMessage);
            return true;
        });
    }

    /// <summary>Picks the broker to call. Only a broker itself knows its static configs and log levels.</summary>
    private int TargetOf(ConfigResourceType type, string name) =>
        type is ConfigResourceType.Broker or ConfigResourceType.BrokerLogger && int.TryParse(name, out int broker)
            ? broker
            : kafka.AnyBroker;
}

/// <param name="Value">The new value, or null to restore the default.</param>
internal readonly record struct ConfigValueUpdate(string Name, string? Value);

/// <summary>One config as a broker describes it.</summary>
internal sealed record DescribedConfig(
    string Name, string? Value, ConfigSource Source, bool IsReadOnly, bool IsSensitive,
    IReadOnlyList<SourcedValue> Synonyms)
{
    public bool IsDefault => Source == ConfigSource.Default;

    public static DescribedConfig From(DescribeConfigsResponse.DescribeConfigsResourceResult config) => new(
        config.Name, config.Value, (ConfigSource)config.ConfigSource, config.ReadOnly, config.IsSensitive,
        config.Synonyms.ConvertAll(synonym =>
            new SourcedValue(synonym.Name, synonym.Value, (ConfigSource)synonym.Source)));
}
