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
        Assert.True(differences.IsEmpty, string.Join('\n', differences.Order()));
    }
}
