using System.Globalization;
using System.Text.RegularExpressions;
using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Tests.Unit.Architecture;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Tests.Unit.Broker.Apis;

/// <summary>A user without any ACL sends every request to both kinds of listener.</summary>
public sealed partial class AccessTableTests
{
    private static readonly Uuid UnknownId = new(7, 7);

    // Kafka 4.4.0 fails or never responds in these rows. Values: errors and checks, in the format of the file.
    private static readonly Dictionary<string, string[]> OwnRows = new()
    {
        ["broker DESCRIBE_USER_SCRAM_CREDENTIALS"] = ["CLUSTER_AUTHORIZATION_FAILED=1", "DESCRIBE Cluster"],
        ["controller DESCRIBE_USER_SCRAM_CREDENTIALS"] = ["CLUSTER_AUTHORIZATION_FAILED=1", "DESCRIBE Cluster"],
        ["controller DESCRIBE_DELEGATION_TOKEN"] = ["-", "-"],
    };

    private readonly SecuredCluster _secured = new();
    private readonly Uuid _secretId;

    public AccessTableTests() => _secretId = _secured.CreateTopic("secret");

    [Fact]
    [Trait("Category", "Slow")]
    public void RecordedRequests_WithoutAcls_GetKafkasErrorsAfterKafkasChecks()
    {
        string[][] rows = [.. SourceTree.Lines("tests/Unit/Broker/Apis/Recorded/denied.tsv")
            .Where(line => !line.StartsWith('#')).Select(line => line.Split('\t'))];
        List<string> differences = [];
        foreach (string[] row in rows)
        {
            string[] recorded = OwnRows.GetValueOrDefault($"{row[0]} {row[1]}") ?? row[4..];
            short version = short.Parse(row[2], CultureInfo.InvariantCulture);
            (IApiMessage? response, string checks) = Send(Build(row, version), version, row[0] == "broker" ? 1 : 0);
            string expected = $"{Names(recorded[0].Split(',').Select(count => count.Split('=')[0]))} / {recorded[1]}";
            string actual = $"{Names(ErrorsIn(response).Select(ErrorCodes.KafkaName))} / {checks}";
            if (response is null || actual != expected)
            {
                differences.Add($"{string.Join(' ', row[..4])}: expected {expected}, got {actual}");
            }
        }

        Assert.Equal(164, rows.Length);
        Assert.True(differences.Count == 0, string.Join('\n', differences));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [Trait("Category", "Slow")]
    public void EveryVersionOfEveryApi_WithoutAcls_IsCheckedAndGetsAResponse(int node)
    {
        ApiKey[] needNoAcl =
        [
            ApiKey.ApiVersions, ApiKey.SaslHandshake, ApiKey.SaslAuthenticate, ApiKey.GetTelemetrySubscriptions,
            ApiKey.PushTelemetry, ApiKey.CreateDelegationToken, ApiKey.RenewDelegationToken, ApiKey.DescribeCluster,
            ApiKey.ExpireDelegationToken, ApiKey.DescribeDelegationToken, ApiKey.ListTransactions,
        ];
        SampleRequests samples = new("secret", _secretId, "g");
        List<string> failures = [];
        foreach (HandlerEntry entry in _secured.Cluster.Nodes[node].Listeners[0].Processor.Table.Entries)
        {
            for (short version = entry.Lowest; version <= entry.Highest; version++)
            {
                (IApiMessage? response, string checks) = Send(samples.Create(entry.Key, version), version, node);
                if (response is null || (checks == "-" && !needNoAcl.Contains(entry.Key)))
                {
                    failures.Add($"{entry.Key} v{version}: {(response is null ? "closed" : "not checked")}");
                }
            }
        }

        Assert.True(failures.Count == 0, string.Join('\n', failures));
    }

    [Fact]
    public void EveryOwnMessage_WithoutAcls_IsDeniedForItsRight()
    {
        SampleRequests samples = new("secret", _secretId, "g");

        // Every client may learn the time, and that the cluster has no controller. Events are filtered one by one,
        // and a trial needs permissions on its topic.
        OwnMessage[] open =
            [OwnMessages.Outage, OwnMessages.Clock, OwnMessages.ClusterActivity, OwnMessages.ValidationTrial];
        Assert.All(OwnMessages.All.Except(open), message =>
        {
            short version = ApiTable.Get(message.Carrier)!.HighestVersion;
            IApiMessage request = samples.Create(message.Carrier, version);
            request.UnknownTags = new() { { message.Tag, new[] { message.Prefix ?? 0 } } };
            int node = _secured.Cluster.Nodes[1].Listeners[0].Processor.Table.Find((short)request.Key) is null ? 0 : 1;

            (IApiMessage? response, string checks) = Send(request, version, node);

            Assert.Contains(
                ErrorsIn(response),
                error => error is ErrorCode.ClusterAuthorizationFailed or ErrorCode.GroupAuthorizationFailed
                    or ErrorCode.TopicAuthorizationFailed or ErrorCode.TransactionalIdAuthorizationFailed);
            if (message.Right != OwnRight.OfCarrier)
            {
                Assert.Equal(
                    $"{message.Right} Cluster", checks.Replace("_", "", StringComparison.Ordinal), ignoreCase: true);
            }
        });
    }

    [GeneratedRegex(@"alice is Denied operation = (\w+) .* resource = (\w+):LITERAL:(\S+)")]
    private static partial Regex DeniedLine { get; }

    private static string Names(IEnumerable<string> errors) => string.Join(',', errors.Except(["NONE", "-"]).Order());

    private static IEnumerable<ErrorCode> ErrorsIn(object? value) => value switch
    {
        System.Collections.IList list => list.Cast<object>().SelectMany(ErrorsIn),
        IWireSized or IMessage => value.GetType().GetProperties().Where(it => it.CanWrite).SelectMany(property =>
            property.Name.EndsWith("ErrorCode", StringComparison.Ordinal)
                ? [(ErrorCode)property.GetValue(value)!]
                : ErrorsIn(property.GetValue(value))),
        _ => [],
    };

    /// <summary>Returns the response, or null if the connection was closed, and the denials in the audit log.</summary>
    private (IApiMessage? Response, string Checks) Send(IApiMessage request, short version, int node)
    {
        _secured.Logs.Entries.Clear();
        ManualConnection connection = _secured.Cluster.Connect(node, SecuredCluster.Alice);
        var pending = connection.Send<IApiMessage>(request, version);
        _secured.Cluster.AdvanceUntil(() => pending.Response is not null || connection.IsClosed);
        IEnumerable<string> checks =
            from entry in _secured.Logs.Entries
            let match = DeniedLine.Match(entry.Message)
            where match.Success && match.Groups[3].Value != Orders.Name
            select match.Result(match.Groups[2].Value == "Cluster" ? "$1 $2" : "$1 $2 $3")
                + (entry.Level == LogLevel.Trace ? " (silent)" : "");
        return (pending.Response, string.Join("; ", checks.DefaultIfEmpty("-")));
    }

    private IApiMessage Build(string[] row, short version)
    {
        var key = Enum.Parse<ApiKey>(row[1].Replace("_", ""), ignoreCase: true);
        string variant = row[3];
        if (row[4] == "-" && row[5].EndsWith("Cluster", StringComparison.Ordinal))
        {
            return MessageFactory.NewRequest(key)!; // Recorded without items, so with no place for an error.
        }

        string[] words = row[5].Replace(";", "").Split(' ');
        string[] topics = [.. words.Where((_, i) => i > 0 && words[i - 1] == "Topic").Distinct()];
        string group = words is [_, "Group", var named] ? named : "g";
        SampleRequests samples =
            new(topics.FirstOrDefault(group), variant == "unknown id" ? UnknownId : _secretId, group);
        IApiMessage request = samples.Create(key, version);
        Adapt(request, variant, topics);
        return request;
    }

    private void Adapt(IApiMessage request, string variant, string[] topics)
    {
        sbyte type = variant.Split(' ') is ["type", var number] ? sbyte.Parse(number, null) : (sbyte)0;
        object? _ = (request, variant) switch
        {
            (ProduceRequest it, "transactional") => it.TopicData[0].PartitionData[0].Records = Orders.Batch(
                options: new() { IsTransactional = true, ProducerId = 1, ProducerEpoch = 0, BaseSequence = 0 }),
            (FetchRequest it, "as follower") => it.ReplicaId = 2,
            (OffsetForLeaderEpochRequest it, "replica") => it.ReplicaId = 2,
            (MetadataRequest it, "all topics") => it.Topics = null,
            (MetadataRequest it, "by id") => it.Topics = [new() { Name = null, TopicId = _secretId }],
            (MetadataRequest it, "unknown id") => it.Topics = [new() { Name = null, TopicId = UnknownId }],
            (MetadataRequest it, "authorized ops") =>
                it.IncludeClusterAuthorizedOperations = it.IncludeTopicAuthorizedOperations = true,
            (DescribeTopicPartitionsRequest it, "all") => it.Topics = [],
            (FindCoordinatorRequest it, _) => it.KeyType = type,
            (SyncGroupRequest it, "no protocol") => it.ProtocolName = null,
            (ApiVersionsRequest it, _) => it.ClientSoftwareName = it.ClientSoftwareVersion = "1",
            (CreateTopicsRequest it, _) =>
                it.Topics = [.. topics.Select(name => new CreateTopicsRequest.CreatableTopic { Name = name })],
            (DeleteTopicsRequest it, "by name") => (it.TimeoutMs = 5000,
                it.Topics = [.. topics.Select(name => new DeleteTopicsRequest.DeleteTopicState { Name = name })]),
            (DeleteTopicsRequest it, "by id") =>
                (it.TimeoutMs = 5000, it.Topics = [new() { TopicId = _secretId }, new() { TopicId = UnknownId }]),
            (InitProducerIdRequest it, "idempotent") => it.TransactionalId = null,
            (DescribeConfigsRequest it, _) => it.Resources[0].ResourceType = type,
            (IncrementalAlterConfigsRequest it, _) => it.Resources[0].ResourceType = type,
            (CreateDelegationTokenRequest it, "for other") =>
                (it.OwnerPrincipalType = "User", it.OwnerPrincipalName = "other"),
            (DescribeClusterRequest it, "-") => it.IncludeClusterAuthorizedOperations = true,
            _ => null,
        };
    }
}
