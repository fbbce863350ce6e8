using System.Collections.Concurrent;
using System.Net;
using KRaftSharp.Tests.Interop.Answers;
using KRaftSharp.Tests.Interop.Cluster;

namespace KRaftSharp.Tests.Interop;

/// <summary>Responses of all APIs match those of Apache Kafka 4.4.</summary>
public sealed class KafkaResponsesTests(OneNode node) : IClassFixture<OneNode>
{
    private const int CasesAtATime = 32;

    /// <summary>The conversations recorded by record.py.</summary>
    private static readonly IReadOnlyList<KafkaCase> Recorded =
        KafkaCase.ReadAll(Repository.PathOf("tests", "Interop", "Answers", "kafka-4.4.0.gz"));

    /// <summary>The bugs of Kafka that compatibility.md lists as fixed. A conversation ends at its difference.
    /// </summary>
    private static readonly string[] OnPurpose =
    [
        // A static member returns with other topics.
        "event 20 of classic-group-static-old: JoinGroup v7: answer.generationId: 1 was recorded, here it is 2",
        "event 34 of classic-group-static: JoinGroup v9: answer.generationId: 1 was recorded, here it is 2",

        // A static member repeats its join.
        "event 30 of consumer-group-static: ConsumerGroupHeartbeat v1: answer.errorCode: 111 was recorded, here it is "
            + "0",

        // A producer commits after its transaction has timed out.
        "event 24 of transaction-times-out: EndTxn v5: answer.errorCode: 48 was recorded, here it is 90",
    ];

    [Fact]
    public async Task Recorded_EveryResponse_IsKafkas()
    {
        ConcurrentBag<string> differences = [];
        IPEndPoint broker = IPEndPoint.Parse(node.AddressOf(1));
        Identities ids = await ReplayStart.WaitAsync(broker);

        await Parallel.ForEachAsync(
            Recorded,
            new ParallelOptions { MaxDegreeOfParallelism = CasesAtATime },
            async (recorded, _) =>
            {
                using CaseReplay replay = new(recorded, broker, ids);
                if (await replay.RunAsync() is { } difference)
                {
                    differences.Add(difference);
                }
            });

        Assert.NotEmpty(Recorded);
        Assert.True(differences.ToHashSet().SetEquals(OnPurpose), string.Join('\n', differences.Order()));
    }
}
