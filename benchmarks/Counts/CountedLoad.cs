namespace KRaftSharp.Benchmarks.Counts;

/// <summary>One load of scripts/bench.sh cost counts: an operation that a client repeats.</summary>
/// <param name="Name">The word for the option --loads.</param>
/// <param name="Row">The beginning of the load's rows in the table.</param>
internal sealed record CountedLoad(string Name, string Row)
{
    public static IReadOnlyList<CountedLoad> All { get; } =
    [
        new("write", "A write on one node"),
        new("replicated", "A write with three replicas") { Brokers = 3 },
        new("consumer", "A write and its waiting consumer") { Consumers = 1 },
        new("commit", "An offset commit") { IsCommit = true },
        new("wide", "A write and a consumer of 200 partitions")
        {
            Consumers = 1,
            Partitions = 200,
            IsWide = true,
        },
        new("wide-full", "The same without a fetch session")
        {
            Consumers = 1,
            Partitions = 200,
            IsWide = true,
            HasSession = false,
        },

        // The last of the loads of Traffic.java.
        new("tls", "30 small batches with TLS, 200 partitions and two consumers")
        {
            UsesTls = true,
            Partitions = 200,
            Batches = 30,
            Records = 45,
            RecordBytes = 470,
            Consumers = 2,
            Operations = 20,
        },
    ];

    public int Brokers { get; private init; } = 1;

    public bool IsCommit { get; private init; }

    /// <summary>True if the clients use TLS. Their batches are then compressed with lz4.</summary>
    public bool UsesTls { get; private init; }

    public int Partitions { get; private init; } = 1;

    /// <summary>True if only the first partition gets records.</summary>
    public bool IsWide { get; private init; }

    /// <summary>False if each fetch names all partitions, as those of librdkafka do.</summary>
    public bool HasSession { get; private init; } = true;

    /// <summary>The batches in one request, each for another partition.</summary>
    public int Batches { get; private init; } = 1;

    /// <summary>The records in all of them.</summary>
    public int Records { get; private init; } = 1;

    public int RecordBytes { get; private init; } = 100;

    public int Consumers { get; private init; }

    /// <summary>The number of operations between two readings of the counters.</summary>
    public int Operations { get; private init; } = 100;
}
