using KRaftSharp.Broker.Network;
using KRaftSharp.Testing.Groups;

namespace KRaftSharp.Tests.Integration.Testing;

public sealed class PartitionReadersTests
{
    private readonly PartitionReaders _readers = new();
    private readonly ConnectionContext _first = new(1, "PLAINTEXT", ListenerKind.Broker, "host");
    private readonly ConnectionContext _second = new(2, "PLAINTEXT", ListenerKind.Broker, "host");

    [Fact]
    public void Fetch_OfAGroupThatAlreadyReads_StartsNoOtherGroup()
    {
        _readers.Expect("audit");
        _readers.NoteFetch(_first);
        _readers.Expect("billing");

        _readers.NoteFetch(_first);
        Assert.True(_readers.IsStarting("billing"));

        _readers.NoteFetch(_second);
        Assert.False(_readers.IsStarting("billing"));
    }

    [Fact]
    public void Fetch_OnTheOldConnectionAfterARebalance_StartsItsGroup()
    {
        _readers.Expect("audit");
        _readers.NoteFetch(_first);
        _readers.Expect("audit");

        _readers.NoteFetch(_first);

        Assert.False(_readers.IsStarting("audit"));
    }

    [Fact]
    public void Fetch_TwoGroupsStartTogether_StartsThemWithTheSecondConnection()
    {
        string[] groups = ["audit", "billing"];
        Array.ForEach(groups, _readers.Expect);

        _readers.NoteFetch(_first);
        Assert.Equal(groups, groups.Where(_readers.IsStarting));

        _readers.NoteFetch(_second);
        Assert.DoesNotContain(groups, _readers.IsStarting);
    }

    [Fact]
    public void Fetch_OnAConnectionOfAnUnknownGroupAfterARebalance_StartsNoGroup()
    {
        _readers.Expect("audit");
        _readers.Expect("billing");
        _readers.NoteFetch(_first);
        _readers.NoteFetch(_second);
        _readers.Expect("audit");

        _readers.NoteFetch(_first);

        Assert.True(_readers.IsStarting("audit"));
    }
}
