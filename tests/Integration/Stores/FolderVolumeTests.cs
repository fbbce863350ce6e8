using KRaftSharp.Tiering.Stores;

namespace KRaftSharp.Tests.Integration.Stores;

public sealed class FolderVolumeTests : IDisposable
{
    private readonly string _root = Directory.CreateTempSubdirectory("kraftsharp-volume-").FullName;

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Theory]
    [InlineData("nas:/a\t/absent/my\\040nas/ nfs nofail", "", true)]
    [InlineData("nas:/a /absent/my\\040nas/kafka nfs", "/dev/b /absent ext4", true)]
    [InlineData("nas:/a /absent nfs", "systemd-1 /absent autofs", false)]
    [InlineData("#nas:/a /absent nfs", "", false)]
    [InlineData("nas:/a /absent/my nfs\n\nodd\n/swap none swap", "", false)]
    public void Check_MissingFolder_IsRefusedOnlyOnAVolumeThatIsNotMounted(string listed, string mounted, bool fails)
    {
        File.WriteAllText($"{_root}/fstab", $"/dev/a / ext4\n{listed}\n");
        File.WriteAllText($"{_root}/mounts", $"/dev/a / ext4\n{mounted}\n");

        string? reason = new FolderVolume("/absent/my nas/kafka", $"{_root}/fstab", $"{_root}/mounts").Check();

        Assert.Equal(fails, reason is not null);
    }

    [Fact]
    public void Check_FolderHasFiles_IgnoresTheTable()
    {
        File.WriteAllText($"{_root}/fstab", $"nas:/a {_root} nfs\n");
        File.WriteAllText($"{_root}/mounts", "/dev/a / ext4\n");

        Assert.Null(new FolderVolume(_root, $"{_root}/fstab", $"{_root}/mounts").Check());
    }
}
