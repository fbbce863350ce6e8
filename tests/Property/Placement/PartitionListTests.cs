using KRaftSharp.Quorum.Placement;

namespace KRaftSharp.Tests.Property.Placement;

public sealed class PartitionListTests
{
    [Theory]
    [InlineData(10)]
    [InlineData(257)]
    [InlineData(1000)]
    public void List_AfterAnyAddsAndRemoves_EqualsASortedSet(int size)
    {
        Random random = new(GeneratedValues.First(size));
        DraftPartition[] all =
            [.. Enumerable.Range(0, size).Select(rank => new DraftPartition(new(default, [], 0), rank, [], null))];
        PartitionList list = new(all);
        SortedSet<int> expected = [];
        for (int step = 0; step < 6 * size; step++)
        {
            // The list grows for a while, and then shrinks, so that its end crosses the blocks in both directions.
            int rank = random.Next(size);
            bool grows = step / size % 2 == 0;
            if (grows && expected.Add(rank))
            {
                list.Add(all[rank]);
            }
            else if (!grows && expected.Remove(rank))
            {
                list.Remove(all[rank]);
            }

            Assert.True(expected.SequenceEqual(Enumerable.Range(0, list.Count).Select(at => list[at].Rank)));
        }
    }
}
