using KRaftSharp.Broker.Handlers.Configs;
using KRaftSharp.Broker.Network;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Acls;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Broker.Apis.Rules;

/// <summary>The rules for configs. Brokers, loggers and client metrics belong to the cluster resource.</summary>
internal static class ConfigAccess
{
    public static ValueTask<IApiMessage?> Describe(RequestAccess access, DescribeConfigsRequest request) =>
        access.PassAllowed(
            request.Resources,
            resource => Check(access, AclOperation.DescribeConfigs, new ConfigResource(
                (ConfigResourceType)resource.ResourceType, resource.ResourceName)),
            static (DescribeConfigsResponse response) => response.Results);

    public static ValueTask<IApiMessage?> Alter(RequestAccess access, AlterConfigsRequest request) =>
        access.PassAllowed(
            request.Resources, AlterCheck(access, request.Resources, ConfigAlteration.Of),
            static (AlterConfigsResponse response) => response.Responses);

    public static ValueTask<IApiMessage?> Alter(RequestAccess access, IncrementalAlterConfigsRequest request) =>
        access.PassAllowed(
            request.Resources, AlterCheck(access, request.Resources, ConfigAlteration.Of),
            static (IncrementalAlterConfigsResponse response) => response.Responses);

    private static Func<T, Denial?> AlterCheck<T>(RequestAccess access, List<T> items, Func<T, ConfigAlteration> read)
    {
        ILookup<ConfigResource, T> byResource = items.ToLookup(item => read(item).Resource);
        bool isController = access.Context.Connection.Kind == ListenerKind.Controller;
        return item =>
        {
            ConfigAlteration alteration = read(item);
            ConfigResource resource = alteration.Resource;
            bool isLogger = resource.Type == ConfigResourceType.BrokerLogger;
            AclOperation operation = isController && isLogger ? AclOperation.ClusterAction : AclOperation.AlterConfigs;

            // The errors follow Kafka's. An item that is both denied and malformed gets the error for being malformed.
            // If a broker denies the change of a broker's configs or of a logger, the error has no message.
            return Check(access, operation, resource) switch
            {
                null => CheckBalancer(access, alteration),
                _ when byResource[resource].Count() > 1 =>
                    new Denial(ErrorCode.InvalidRequest, "Each resource must appear at most once."),
                _ when ConfigChecks.CheckForm(alteration) is { IsFailure: true } error =>
                    new Denial(error.Code, error.Message),
                { } denial when !isController && (isLogger || resource.Type == ConfigResourceType.Broker) =>
                    new Denial(denial.Error),
                { } denial => denial.WithMessage(),
            };
        };
    }

    // The balancer's settings make the controller move replicas and throttle topics. So they also need the permission
    // that a reassignment needs.
    private static Denial? CheckBalancer(RequestAccess access, ConfigAlteration alteration) =>
        alteration.Resource.Type == ConfigResourceType.Broker
        && alteration.Changes.Any(change => BalanceConfigs.IsOwnKey(change.Name))
        && access.Cluster(AclOperation.Alter) is { } denial
            ? new Denial(denial.Error, $"The settings {BalanceConfigs.Prefix}* also need ALTER on the cluster.")
            : null;

    private static Denial? Check(RequestAccess access, AclOperation operation, ConfigResource resource) =>
        resource.Type switch
        {
            ConfigResourceType.Topic => access.Topic(operation, resource.Name),
            ConfigResourceType.Group => access.Group(operation, resource.Name),
            ConfigResourceType.Broker or ConfigResourceType.BrokerLogger or ConfigResourceType.ClientMetrics =>
                access.Cluster(operation),
            _ => new Denial(ErrorCode.InvalidRequest),
        };
}
