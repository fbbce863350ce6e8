using KRaftSharp.Server.Faults;

namespace KRaftSharp.Tests.Integration.Testing;

/// <summary>The file through which the processes of a <c>dev</c> cluster share their faults.</summary>
public sealed class FaultFileTests : IDisposable
{
    private readonly string _path = Path.GetTempFileName();

    public FaultFileTests() => FaultFile.Create(_path);

    public void Dispose() => File.Delete(_path);

    [Fact]
    public void Fault_HitThroughTwoMappings_HitsAsOftenAsAsked_AndItsSlotIsReused()
    {
        using FaultFile one = FaultFile.Open(_path)!, other = FaultFile.Open(_path)!;
        FaultData added = one.Add(new("refuse-writes", "orders", Times: 1000));
        Fault[] views = [Assert.Single(one.Faults), Assert.Single(other.Faults)];

        Assert.Equal(1000, Enumerable.Range(0, 5000).AsParallel().Count(i => views[i % 2].TryHit()));
        Assert.Equal(added with { Hits = 1000 }, other.Faults[0].Heal());
        one.Add(new("hold-writes"));

        Assert.False(views[0].TryHit());
        Assert.Equal(new FaultData(2, new("hold-writes"), 0), Assert.Single(other.Faults).Data);
    }

    [Fact]
    public void Add_PastALimit_IsRefused()
    {
        using FaultFile file = FaultFile.Open(_path)!;
        Assert.Throws<ArgumentException>(() => file.Add(new("hold-writes", Client: new string('c', 2000))));
        Assert.Throws<ArgumentException>(() => file.Add(new("hold-writes", Group: "billing")));
        for (int i = 0; i < 32; i++)
        {
            file.Add(new("hold-writes"));
        }

        Assert.Throws<ArgumentException>(() => file.Add(new("hold-writes")));
    }

    [Fact]
    public void Faults_OfADamagedFile_AreValidOrLeftOut()
    {
        using (FaultFile file = FaultFile.Open(_path)!)
        {
            file.Add(new("refuse-writes", "orders", 1, null, "shop", 2, "too-large"));
        }

        byte[] whole = File.ReadAllBytes(_path);
        Random random = new(76);
        int start = Array.IndexOf(whole, (byte)'{') - sizeof(long), kept = 0;
        for (int round = 0; round < 200; round++)
        {
            byte[] damaged = [.. whole];
            damaged[start + random.Next(110)] = (byte)random.Next(256);
            File.WriteAllBytes(_path, damaged);
            using FaultFile file = FaultFile.Open(_path)!;
            kept += file.Faults.Count(fault => fault.Rule.Effect == FaultEffect.Refuse);
        }

        Assert.InRange(kept, 1, 199);
    }
}
