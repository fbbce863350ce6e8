using KRaftSharp.Protocol.Topics;

namespace KRaftSharp.Tests.Unit.Protocol;

public sealed class RequestTopicsTests
{
    [Theory]
    [InlineData("a:0=1", "a:0=1", "")]
    [InlineData("a:0=1 b:0=1 a:1=1", "a:0=1,1=1 b:0=1", "")]
    [InlineData("a:0=1 b:0=1 a:0=2", "a:0=2 b:0=1", "a-0")]
    [InlineData("a:0=1,1=1,0=2", "a:0=2,1=1", "a-0")]
    [InlineData("a:0=1,1=1,2=1", "a:0=1,1=1,2=1", "")]
    [InlineData("a:0=1,1=1,1=2", "a:0=1,1=2", "a-1")]
    [InlineData("a: b:0=1", "b:0=1", "")]
    [InlineData("a:", "", "")]
    public void Merge_Topics_AreThereOnceWithWhatWasSaidLast(string named, string expected, string repeated)
    {
        HashSet<(string Topic, int Partition)> twice = [];

        List<Named> merged = RequestTopics.Merge(
            [.. named.Split(' ').Select(Named.Parse)], static topic => topic.Topic, static topic => topic.Partitions,
            static partition => partition.Index, twice);

        Assert.Equal(expected, string.Join(' ', merged));
        Assert.Equal(repeated, string.Join(' ', twice.Select(static name => $"{name.Topic}-{name.Partition}")));
    }

    private sealed record Named(string Topic, List<(int Index, int Value)> Partitions)
    {
        public static Named Parse(string text)
        {
            string[] parts = text.Split(':');
            return new Named(parts[0], [.. parts[1].Split(',', StringSplitOptions.RemoveEmptyEntries).Select(
                static partition => (partition[0] - '0', partition[2] - '0'))]);
        }

        public override string ToString() => Topic + ":"
            + string.Join(',', Partitions.Select(static partition => $"{partition.Index}={partition.Value}"));
    }
}
