using System.Reflection;
using KRaftSharp.Log.Space;
using KRaftSharp.Log.Storage;
using KRaftSharp.Testing.Storage;

namespace KRaftSharp.Tests.Unit.Log.Space;

public sealed class DirectorySpaceTests
{
    private readonly MemoryStorage _disk = new();

    public DirectorySpaceTests() => _disk.CreateDirectory("/a");

    [Theory]
    [InlineData(200, 11, false)]
    [InlineData(200, 9, true)]
    [InlineData(256_000, 7680, false)] // a laptop that is 97 % full
    [InlineData(256_000, 1000, true)]
    [InlineData(0, 0, false)]
    [InlineData(200, -1, false)]
    public void IsLow_ByDefault_FitsTheDisk(long totalMb, long freeMb, bool isLow)
    {
        _disk.OnSpace = (_, _) => (totalMb << 20, freeMb << 20);
        DirectorySpace space = new(_disk, "/a", -1);
        space.Refresh();

        Assert.Equal((isLow, !isLow), (space.IsLow, space.HasRoom(SpaceUse.NewData)));
    }

    [Fact]
    public void Writes_FasterThanTheTimer_StopAtTheReserveWithFewMeasurements()
    {
        int measurements = 0;
        _disk.OnSpace = (_, used) =>
        {
            measurements++;
            return (1_000_000, 1_000_000 - used);
        };
        DirectorySpace space = new(_disk, "/a", -1);
        using IStorageFile file = new GuardedStorage(_disk, [space]).Open("/a/f", StorageOpenMode.OpenOrCreate);
        while (space.HasRoom(SpaceUse.NewData) && file.Length < 1_000_000)
        {
            file.Write(new byte[100], file.Length);
        }

        Assert.InRange(file.Length, 950_000, 955_000);
        Assert.InRange(measurements, 1, 60);
    }

    [Theory]
    [InlineData(typeof(GuardedStorage), typeof(IStorage))]
    [InlineData(typeof(GuardedFile), typeof(IStorageFile))]
    public void Guard_MemberWithADefault_IsForwarded(Type guard, Type contract)
    {
        MethodInfo[] methods = guard.GetInterfaceMap(contract).TargetMethods;

        Assert.All(methods, method => Assert.NotEqual(contract, method.DeclaringType));
    }
}
