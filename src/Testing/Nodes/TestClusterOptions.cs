using KRaftSharp.Log.Remote;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace KRaftSharp.Testing;

/// <summary>The options of a test cluster.</summary>
public sealed record TestClusterOptions
{
    /// <summary>The number of nodes. With three or more, the default replication factor is 3. Default: 1.</summary>
    public int Nodes { get; init; } = 1;

    /// <summary>Null for a random id.</summary>
    internal string? ClusterId { get; init; }

    public TestStorage Storage { get; init; } = TestStorage.Memory;

    /// <summary>Runs the cluster with SASL_SSL, ACLs and delegation tokens; see <c>KafkaTestCluster.Security</c>.
    /// Default: false.</summary>
    public bool Secure { get; init; }

    /// <summary>Serves the schema registry on every node, over https if <see cref="Secure"/>. Default: false.</summary>
    public bool SchemaRegistry { get; init; }

    /// <summary>Turns tiered storage on, with one store in memory for all nodes. A topic uses it with
    /// <c>remote.storage.enable=true</c>. Default: false.</summary>
    public bool TieredStorage { get; init; }

    /// <summary>Wraps the store of each run of a node, which is given with its id and its clock.</summary>
    internal Func<int, IObjectStore, TimeProvider, IObjectStore>? WrapStore { get; init; }

    /// <summary>The initial time of the cluster's wall clock. Default: null, for the current time.</summary>
    public DateTimeOffset? StartTime { get; init; }

    /// <summary>The time after which a call of the cluster, a topic, a group or a fault fails with a report. Default:
    /// <see cref="Wait.Timeout"/>.</summary>
    public TimeSpan WaitTimeout { get; init; } = Wait.Timeout;

    /// <summary>The hash for the keys of the test's records. Choose that of the application's client if
    /// both write the same keys. Default: <see cref="TestPartitioner.Murmur2"/>.</summary>
    public TestPartitioner Partitioner { get; init; }

    /// <summary>Broker configs as in <c>server.properties</c>. They override the test defaults.</summary>
    public IReadOnlyDictionary<string, string> Properties { get; init; } = new Dictionary<string, string>();

    /// <summary>The logger factory for the nodes and for clients that the cluster creates. Default: no
    /// logging.</summary>
    public ILoggerFactory Loggers { get; init; } = NullLoggerFactory.Instance;
}
