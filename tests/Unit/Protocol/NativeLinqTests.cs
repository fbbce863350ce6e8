using FsCheck.Xunit;

namespace KRaftSharp.Tests.Unit.Protocol;

public sealed class NativeLinqTests
{
    [Property(Replay = "1,3")]
    public void SelectAndWhere_ListsAndOtherSequences_AgreeWithTheFramework(int[] numbers)
    {
        IEnumerable<int>[] sources = [numbers, new List<int>(numbers), new Queue<int>(numbers)];
        foreach (IEnumerable<int> source in sources)
        {
            Assert.Equal(Enumerable.Select(source, n => $"{n}"), NativeLinq.Select(source, n => $"{n}"));
            Assert.Equal(Enumerable.Where(source, int.IsOddInteger), NativeLinq.Where(source, int.IsOddInteger));
        }
    }

    [Fact]
    public void SelectAndWhere_ListWhoseElementsAreReplaced_Continue()
    {
        List<int> list = [1, 2];

        Assert.Equal([1, 2], NativeLinq.Select(list, n => list[0] = n).ToArray());
        Assert.Equal([2, 2], NativeLinq.Where(list, n => (list[0] = n) > 0).ToArray());
    }
}
