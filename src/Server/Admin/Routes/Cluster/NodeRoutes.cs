using KRaftSharp.Broker.Config;
using KRaftSharp.Operations;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Admin.Json;
using KRaftSharp.Server.Admin.Kafka;
using KRaftSharp.Server.Admin.Services;

namespace KRaftSharp.Server.Admin.Routes.Cluster;

/// <summary>Routes for log directories, log levels and the config schema.</summary>
internal sealed class NodeRoutes(AdminServices services)
{
    public IEnumerable<AdminRoute> Routes =>
    [
        new("GET", "/v1/log-dirs", Right.DescribeCluster, "The log directories of every broker with their sizes.",
            DirsAsync)
        { Response = AdminJson.Default.IReadOnlyListLogDirData },
        new("GET", "/v1/brokers/{broker_id}/loggers", Right.DescribeClusterConfigs, "The log levels of a broker.",
            LoggersAsync)
        { Response = AdminJson.Default.IReadOnlyListLoggerData },
        new("PUT", "/v1/brokers/{broker_id}/loggers/{name}", Right.AlterClusterConfigs,
            "Sets a log level at run time. With a null level, the logger inherits its parent's.",
            SetLoggerAsync)
        { Body = AdminJson.Default.LoggerBody, Success = 204, Query = [AdminQuery.DryRun] },
        new("GET", "/v1/config-schema", Right.PerItem,
            "Every setting of brokers, topics and groups: type, default, meaning.", _ => new(AdminResponse.Ok(
                Schema, AdminJson.Default.IReadOnlyListConfigSchemaData)))
        { Response = AdminJson.Default.IReadOnlyListConfigSchemaData },
    ];

    private static IReadOnlyList<ConfigSchemaData> Schema { get; } =
    [
        .. Of("broker", BrokerConfigs.All), .. Of("broker", OwnConfigs.All), .. Of("topic", TopicConfigs.All),
        .. Of("group", GroupConfigs.All), .. Of("client-metrics", ClientMetricsConfigs.All),
    ];

    private static IEnumerable<ConfigSchemaData> Of(string resource, ConfigTable table) => table.All.Select(key =>
        new ConfigSchemaData(
            resource, key.Name, key.Type.ToString().ToUpperInvariant(), key.Default, key.Validator?.Describe(), key.Doc,
            key.UpdateMode != UpdateMode.ReadOnly || resource != "broker", key.IsSensitive,
            ConfigUnits.InWords(key.Name, key.Default),
            IgnoredKeys.Find(key.Synonyms is [var inherited, ..] ? inherited.Name : key.Name)));

    private async ValueTask<AdminResponse> DirsAsync(AdminCall call)
    {
        IReadOnlyList<IReadOnlyList<LogDirData>> all = await services.Kafka.CallEachAsync(DirsAsync);
        IReadOnlyList<LogDirData> dirs = [.. all.SelectMany(list => list)];
        return AdminResponse.Ok(dirs, AdminJson.Default.IReadOnlyListLogDirData);
    }

    private Task<IReadOnlyList<LogDirData>> DirsAsync(int broker) =>
        services.Kafka.CallAsync<DescribeLogDirsResponse, IReadOnlyList<LogDirData>>(
            broker, new DescribeLogDirsRequest { Topics = null }, response =>
            {
                AdminHttpException.ThrowIf(response.ErrorCode);
                return response.Results.ConvertAll(dir => new LogDirData(
                    broker, dir.LogDir, dir.ErrorCode == Protocol.ErrorCode.None,
                    dir.TotalBytes < 0 ? null : dir.TotalBytes, dir.UsableBytes < 0 ? null : dir.UsableBytes,
                    dir.Topics.Sum(topic => topic.Partitions.Count),
                    dir.Topics.Sum(topic => topic.Partitions.Sum(partition => partition.PartitionSize))));
            });

    private async ValueTask<AdminResponse> LoggersAsync(AdminCall call)
    {
        int broker = V3.ClusterRoutes.Broker(call, services.Image).Id;
        IReadOnlyList<LoggerData> loggers = [.. (await services.Configs.DescribeAsync(
            ConfigResourceType.BrokerLogger, $"{broker}")).Select(config => new LoggerData(config.Name, config.Value))];
        return AdminResponse.Ok(loggers, AdminJson.Default.IReadOnlyListLoggerData);
    }

    private async ValueTask<AdminResponse> SetLoggerAsync(AdminCall call)
    {
        int broker = V3.ClusterRoutes.Broker(call, services.Image).Id;
        LoggerBody body = await call.ReadAsync(AdminJson.Default.LoggerBody);
        await services.Configs.AlterAsync(
            ConfigResourceType.BrokerLogger, $"{broker}", [new ConfigValueUpdate(call.Route("name"), body.Level)],
            call.IsDryRun);
        return AdminResponse.NoContent;
    }
}
