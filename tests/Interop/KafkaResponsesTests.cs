using System.Collections.Concurrent;
using System.Net;
using System.Text.Json.Nodes;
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

    /// <summary>The bugs of Kafka that protocol.md lists as fixed. A conversation ends at its difference.
    /// </summary>
    private static readonly string[] OnPurpose =
    [
        // A static member returns with other topics.
        "event 20 of classic-group-static-old: JoinGroup v7: answer.generationId: 1 was recorded, here it is 2",
        "event 34 of classic-group-static: JoinGroup v9: answer.generationId: 1 was recorded, here it is 2",

        // A static member repeats its join.
        "event 30 of consumer-group-static: ConsumerGroupHeartbeat v1: answer.errorCode: 111 was recorded, here it is "
            + "0",

        // A reset of a share group's offsets raises its epoch.
        "event 76 of share-group-offset-fetch-wrong-kinds: ShareGroupDescribe v1: answer.groups[].groupEpoch: 4 was "
            + "recorded, here it is 5",

        // A producer commits after its transaction has timed out.
        "event 24 of transaction-times-out: EndTxn v5: answer.errorCode: 48 was recorded, here it is 90",
    ];

    [Fact]
    public async Task Recorded_EveryResponse_IsKafkas()
    {
        ConcurrentBag<string> differences = [];

        IReadOnlyList<KafkaCase> slow = await ReplayAsync(node, Recorded, differences);
        if (slow.Count > 0)
        {
            // Their names are taken on the first node.
            await using OneNode fresh = new();
            await fresh.InitializeAsync();
            Assert.Empty(await ReplayAsync(fresh, slow, differences));
        }

        Assert.NotEmpty(Recorded);
        Assert.True(differences.ToHashSet().SetEquals(OnPurpose), string.Join('\n', differences.Order()));
    }

    [Theory]
    [InlineData(0, 999, false)]
    [InlineData(0, 1000, true)]
    [InlineData(1000, 1000, false)]
    public void Replay_NewerEpochThanRecorded_IsRepeatedOnlyIfItCameLate(int pauseMs, long nowMs, bool isLate)
    {
        JsonObject recorded = new() { ["memberEpoch"] = 3 };
        AssignmentPace pace = new();
        pace.OnResponse(recorded, sentMs: 0);
        pace.OnPause(pauseMs);

        Assert.Equal(isLate, pace.IsTooLate(recorded, new JsonObject { ["memberEpoch"] = 4 }, nowMs));
    }

    /// <summary>Returns the cases whose replay was too slow to compare.</summary>
    private static async Task<IReadOnlyList<KafkaCase>> ReplayAsync(
        OneNode target, IReadOnlyList<KafkaCase> cases, ConcurrentBag<string> differences)
    {
        ConcurrentBag<KafkaCase> slow = [];
        IPEndPoint broker = IPEndPoint.Parse(target.AddressOf(1));
        Identities ids = await ReplayStart.WaitAsync(broker);

        await Parallel.ForEachAsync(
            cases,
            new ParallelOptions { MaxDegreeOfParallelism = CasesAtATime },
            async (recorded, _) =>
            {
                using CaseReplay replay = new(recorded, broker, ids) { OnPurpose = OnPurpose };
                string? difference = await replay.RunAsync();
                if (replay.WasTooSlow)
                {
                    slow.Add(recorded);
                }
                else if (difference is not null)
                {
                    differences.Add(difference);
                }
            });
        return [.. slow];
    }
}
