using System.Text;
using KRaftSharp.Operations;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Tests.Unit.Server.Operations;

public sealed class KeyPlacementTests
{
    // The FNV-1a hashes of "a" and "foobar" are 0xe40c292c and 0xbf9cf968, which are negative as signed numbers.
    [Theory]
    [InlineData("murmur2", "alice", 6, 3)]
    [InlineData("crc32", "alice", 6, 5)]
    [InlineData("fnv1a", "a", 1000, 76)]
    [InlineData("fnv1a", "foobar", 1000, 576)]
    public void Hash_OfAKey_GivesThePartitionOfItsClients(string name, string key, int partitions, int expected) =>
        Assert.Equal(expected, KeyHash.Find(name)!.PartitionOf(Encoding.UTF8.GetBytes(key), partitions));

    [Theory]
    [InlineData("murmur2", 6, 8, true, "murmur2")]
    [InlineData("crc32", 6, 8, false, "crc32")]
    [InlineData("fnv1a", 6, 8, false, "fnv1a")]
    [InlineData("murmur2", 4, 8, true, "murmur2")]
    [InlineData("crc32", 4, 8, true, "crc32")]
    [InlineData("crc32", 7, 8, true, null)]
    [InlineData("crc32", 7, 8, false, "murmur2")]
    [InlineData("crc32", 6, 0, true, "murmur2")]
    public async Task Placement_OfKeysInATopicWithSixPartitions_IsTheHashThatFitsAll(
        string writer, int partitionsThen, int keys, bool isCompacted, string? expected)
    {
        IEnumerable<string> written = Enumerable.Range(0, 1000).Select(number => $"item{number}")
            .Where(key => KeyHash.Find(writer)!.PartitionOf(Encoding.UTF8.GetBytes(key), partitionsThen) == 2);

        KeyPlacement placement = KeyPlacement.Of("t", 6, isCompacted, await NewestAsync(2, written.Take(keys)));

        Assert.Equal(expected, placement.Hash?.Name);
        Assert.Equal(expected == "murmur2", placement.Doubt is null);
    }

    [Theory]
    [InlineData(true, "crc32")]
    [InlineData(false, "murmur2")]
    public async Task Placement_OfOneKey_CountsOnlyInACompactedTopic(bool isCompacted, string expected) =>
        Assert.Equal(
            expected, KeyPlacement.Of("t", 6, isCompacted, await NewestAsync(5, ["alice", "alice"])).Hash!.Name);

    private static Task<NewestRecords> NewestAsync(int partition, IEnumerable<string> keys) =>
        NewestRecords.ReadAsync([new(partition, 0, 1)], (newest, _, _, _) =>
        {
            using RecordBatchBuilder builder = new();
            foreach (string key in keys.Append(""))
            {
                builder.Append(0, Encoding.UTF8.GetBytes(key), new byte[1], []);
            }

            Assert.True(RecordBatchView.TryParse(builder.Build().Span, out RecordBatchView batch));
            using RecordReader records = new(batch, RecordReader.MaxHeldBytes);
            while (records.MoveNext())
            {
                newest.Add(records.Current);
            }

            return Task.CompletedTask;
        });
}
