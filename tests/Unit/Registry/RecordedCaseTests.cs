using System.Text;
using KRaftSharp.Registry.State;
using Xunit.Sdk;

namespace KRaftSharp.Tests.Unit.Registry;

/// <summary>Compares responses and records with those recorded from Confluent's registry.</summary>
public sealed class RecordedCaseTests
{
    // The recorded topic is the result of the first request cases, run with this prefix.
    private const string TopicPrefix = "r42fb3c54d";
    private const int TopicCases = 98;

    private static List<SchemaRecord> Topic =>
        [.. RecordedCase.Read("topic").Select(one => MemoryRegistry.Record($"{one["key"]}", (string?)one["value"]))];

    [Theory]
    [InlineData("requests", 190)]
    [InlineData("pairs", 533)]
    [Trait("Category", "Slow")]
    public async Task Cases_Replayed_GetTheRecordedResponses(string name, int count)
    {
        Assert.Equal(count, RecordedCase.Lines(name).Length);
        await RecordedCase.RunAllAsync(RecordedCase.Lines(name), "r", new MemoryRegistry().SendAsync);
    }

    [Fact]
    public Task Replay_OneFieldDiffers_Fails() => Assert.ThrowsAsync<TrueException>(() => RecordedCase.RunAllAsync(
        [RecordedCase.Lines("requests")[0].Replace("false", "true")], "r", new MemoryRegistry().SendAsync));

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task ConfluentsTopic_Opened_HasTheRecordedState(bool isCompacted)
    {
        MemoryRegistry registry = new(isCompacted ? Compacted(Topic) : Topic);

        await RecordedCase.RunAllAsync(RecordedCase.Lines("topic-state"), "r", registry.SendAsync);

        Assert.Empty(registry.Skipped);
    }

    [Fact]
    public async Task Records_OfTheSameRequests_HaveConfluentsBytes()
    {
        MemoryRegistry registry = new();

        await RecordedCase.RunAllAsync(RecordedCase.Lines("requests")[..TopicCases], TopicPrefix, registry.SendAsync);

        // Confluent's writer begins with two NOOP records, before any request.
        Assert.Equal(TextOf(Topic[2..]), TextOf(registry.Records));

        static string TextOf(List<SchemaRecord> records) => string.Join('\n', records
            .Select(one => Encoding.Latin1.GetString([.. one.Key, .. one.Value ?? []])));
    }

    // The last record is in the active segment, which is never compacted.
    internal static List<SchemaRecord> Compacted(IEnumerable<SchemaRecord> records) =>
        [.. records.Reverse().DistinctBy(one => Convert.ToHexString(one.Key))
            .Where((one, i) => i == 0 || one.Value != null).Reverse()];
}
