using KRaftSharp.Broker.Config;
using KRaftSharp.Cli.Server;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Properties;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Protocol.Security;
using KRaftSharp.Server.Configuration;
using KRaftSharp.Server.Hosting;
using KRaftSharp.Testing;
using KRaftSharp.Tests.Integration.Security;
using Microsoft.Extensions.Logging.Abstractions;

namespace KRaftSharp.Tests.Integration.Hosting;

/// <summary>Three nodes from the variables of a Compose file for the bitnami/kafka image.</summary>
[Trait("Category", "Slow")]
public sealed class BitnamiClusterTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("kraftsharp-test-").FullName;
    private readonly int[] _controllerPorts = [TestServer.FreePort(), TestServer.FreePort(), TestServer.FreePort()];
    private Exception? _fatal;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Theory]
    [InlineData("PLAIN")]
    [InlineData("SCRAM-SHA-512")]
    public async Task ThreeNodes_WithSasl_FormOneClusterThatAdmitsOnlyItsUsers(string betweenBrokers)
    {
        await using KafkaServer first = Create(0, betweenBrokers);
        await using KafkaServer second = Create(1, betweenBrokers);
        await using KafkaServer third = Create(2, betweenBrokers);
        KafkaServer[] servers = [first, second, third];
        await Task.WhenAll(servers.Select(server => server.StartAsync()));

        foreach (KafkaServer server in servers)
        {
            using RawConnection anonymous = await RawConnection.OpenAsync(server.Ports["CLIENT"]);
            Assert.False(await SecureNode.IsServedAsync(anonymous));
            await Assert.ThrowsAsync<SaslException>(() => LogInAsync(server, new PlainClient("user", "bitnami")));
            using RawConnection scram = await LogInAsync(server, new ScramClient(ScramAlgorithm.Sha256, "ops", "two"));
            await Wait.UntilAsync(async () => await scram.CallAsync<MetadataResponse>(new MetadataRequest(), 12)
                is { Brokers.Count: 3, ClusterId: "abcdefghijklmnopqrstuv" });
        }

        // A record for acks=all is accepted only if both followers have logged in at the leader.
        using RawConnection plain = await LogInAsync(first, new PlainClient("app", "one"));
        CreateTopicsRequest create = new()
        {
            TimeoutMs = 20_000,
            Topics =
            [
                new()
                {
                    Name = "t", NumPartitions = -1, ReplicationFactor = -1,
                    Assignments = [new() { PartitionIndex = 0, BrokerIds = [0, 1, 2] }],
                },
            ],
        };
        Assert.Equal(ErrorCode.None, (await plain.CallAsync<CreateTopicsResponse>(create, 7)).Topics[0].ErrorCode);
        using RecordBatchBuilder batch = new();
        batch.Append(1, null, "value"u8.ToArray());
        ProduceRequest produce = RawTopics.ProduceOf("t", batch.Build().ToArray());
        await Wait.UntilAsync(async () => (await plain.CallAsync<ProduceResponse>(produce, 9))
            .Responses[0].PartitionResponses[0].ErrorCode == ErrorCode.None);
        Assert.Null(_fatal);
    }

    private static async Task<RawConnection> LogInAsync(KafkaServer server, ISaslClient client)
    {
        RawConnection connection = await RawConnection.OpenAsync(server.Ports["CLIENT"]);
        await SecureNode.LogInAsync(connection, client);
        return connection;
    }

    private KafkaServer Create(int id, string betweenBrokers)
    {
        string voters = string.Join(',', _controllerPorts.Select((port, index) => $"{index}@127.0.0.1:{port}"));
        NodeInput input = new(ProcessSources.Instance);
        input.Add(EnvironmentProperties.Parse(PropertyText.Parse($"""
            KAFKA_KRAFT_CLUSTER_ID=abcdefghijklmnopqrstuv
            KAFKA_CFG_NODE_ID={id}
            KAFKA_CFG_PROCESS_ROLES=controller,broker
            KAFKA_CFG_CONTROLLER_QUORUM_VOTERS={voters}
            KAFKA_CFG_CONTROLLER_LISTENER_NAMES=CONTROLLER
            KAFKA_CFG_LISTENERS=CLIENT://127.0.0.1:0,INTERNAL://127.0.0.1:0,\
              CONTROLLER://127.0.0.1:{_controllerPorts[id]}
            KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP=CLIENT:SASL_PLAINTEXT,INTERNAL:SASL_PLAINTEXT,\
              CONTROLLER:SASL_PLAINTEXT
            KAFKA_CFG_INTER_BROKER_LISTENER_NAME=INTERNAL
            KAFKA_CFG_SASL_MECHANISM_INTER_BROKER_PROTOCOL={betweenBrokers}
            KAFKA_CFG_SASL_MECHANISM_CONTROLLER_PROTOCOL=PLAIN
            KAFKA_CFG_MIN_INSYNC_REPLICAS=3
            KAFKA_CFG_LOG_DIRS={_directory}/{id}
            KAFKA_CLIENT_USERS=app,ops
            KAFKA_CLIENT_PASSWORDS=one,two
            KAFKA_INTER_BROKER_USER=broker
            KAFKA_INTER_BROKER_PASSWORD=three
            KAFKA_CONTROLLER_PASSWORD=four
            """)));
        NodeSetup setup = input.Complete(defaultData: null);
        FirstStart.FormatIfNew(new DiskStorage(), setup, null);
        return new KafkaServer(setup.Config, NullLoggerFactory.Instance, error => _fatal = error);
    }
}
