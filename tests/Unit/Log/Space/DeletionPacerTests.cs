using System.Diagnostics;
using KRaftSharp.Log.Space;
using KRaftSharp.Log.Storage;

namespace KRaftSharp.Tests.Unit.Log.Space;

/// <summary>Deletes sparse files on the real disk. A deleted file is watched through the descriptors in /proc.
/// </summary>
public sealed class DeletionPacerTests : IDisposable
{
    private const long Step = DeletionPacer.StepBytes;

    private readonly LogFixture _fixture = new();
    private readonly ManualTime _time = new();
    private readonly DeletionPacer _pacer;
    private readonly GuardedStorage _storage;

    public DeletionPacerTests()
    {
        Require.Linux("the file status that paced deletion needs");
        _pacer = DeletionPacer.For(_fixture.Storage, _time)!;
        _storage =
            new(_fixture.Storage, [new DirectorySpace(_fixture.Storage, _fixture.Root, 1) { Deletions = _pacer }]);
        _pacer.HasSpace = true; // also on a developer's full disk
    }

    public void Dispose() => _fixture.Dispose();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void LargeFile_DeletedOrReplaced_LosesItsNameAtOnceAndShrinksAtStepBoundaries(bool isReplaced)
    {
        string path = Create("a", (3 * Step) + (Step / 2));
        if (isReplaced)
        {
            _storage.Rename(Create("new", 1), path);
        }
        else
        {
            _storage.Delete(path);
        }

        Assert.Equal(isReplaced, File.Exists(path));
        Assert.Equal([(3 * Step) + (Step / 2), 3 * Step, 2 * Step, Step], Watch(100).Where(size => size > 0));
        Assert.Empty(Nameless());
    }

    [Fact]
    public void Reader_HoldsTheFile_KeepsAllOfIt()
    {
        using FileStream reader = new(Create("a", 3 * Step), FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
        _storage.Delete(reader.Name);
        _time.Advance(60_000);

        Assert.Equal(3 * Step, RandomAccess.GetLength(reader.SafeFileHandle));
        Assert.Single(Nameless()); // the pacer has let go
    }

    [Fact]
    public void Reader_LetsGo_ThePacerBegins()
    {
        using (IStorageFile reader = _storage.Open(Create("a", 2 * Step), StorageOpenMode.Read))
        {
            _storage.Delete(reader.Path);
            _time.Advance(100);
        }

        Assert.Equal([2 * Step, Step], Watch(100).Where(size => size > 0));
    }

    [Theory]
    [InlineData("-P")]
    [InlineData("-s")]
    public async Task Link_KeepsTheFile_ItStaysWhole(string kind)
    {
        (string path, string link) = (Create("a", 3 * Step), $"{_fixture.Root}/link");
        using Process ln = Process.Start("ln", [kind, path, link]);
        await ln.WaitForExitAsync(TestContext.Current.CancellationToken);
        Assert.True(File.Exists(link));

        _storage.Delete(link);
        _time.Advance(60_000);

        Assert.Equal(3 * Step, new FileInfo(path).Length);
        Assert.Empty(Nameless());
    }

    [Fact]
    public void Directory_IsDeletedOneFileAtATime_AndThenCallsBack()
    {
        List<int> filesLeft = [];
        DeleteThreeFiles(filesLeft);

        Assert.Equal([Step, Step, Step], Watch(200).Where(size => size > 0));
        Assert.Equal([0], filesLeft);
    }

    [Fact]
    public void Space_RunsShort_EverythingIsFreedAtTheNextStep()
    {
        List<int> filesLeft = [];
        DeleteThreeFiles(filesLeft);
        _time.Advance(1);
        Assert.Equal([Step], Nameless());

        _pacer.HasSpace = false;
        _time.Advance(10);

        Assert.Empty(Nameless());
        Assert.Equal([0], filesLeft);
    }

    [Fact]
    public void Shutdown_LeavesTheWaitingFilesToTheNextStart()
    {
        List<int> filesLeft = [];
        DeleteThreeFiles(filesLeft);
        _time.Advance(1);

        _pacer.Dispose();
        _time.Advance(1000);

        Assert.Empty(Nameless());
        Assert.Empty(filesLeft);
        Assert.Equal(2, Directory.GetFiles($"{_fixture.Root}/log").Length);
    }

    [Theory]
    [InlineData(3200, true)]
    [InlineData(2900, false)]
    public void HasSpace_NearTheReserve_IsFalseBeforeProducersAreRefused(long freeMb, bool isPaced)
    {
        Testing.Storage.MemoryStorage disk = new() { OnSpace = (_, _) => (1L << 40, freeMb << 20) };
        disk.CreateDirectory("/a");
        _pacer.HasSpace = !isPaced;
        DirectorySpace space = new(disk, "/a", -1) { Deletions = _pacer };
        Assert.Equal(isPaced, _pacer.HasSpace); // for the leftovers that a start deletes

        _pacer.HasSpace = !isPaced;
        space.Refresh();

        Assert.Equal((isPaced, false), (_pacer.HasSpace, space.IsLow));
    }

    private void DeleteThreeFiles(List<int> filesLeft)
    {
        string directory = Directory.CreateDirectory($"{_fixture.Root}/log").FullName;
        Array.ForEach(["log/a", "log/b", "log/c"], name => Create(name, 2 * Step));
        _storage.DeleteAtLeisure([directory], () => filesLeft.Add(Directory.GetFiles(directory).Length));
    }

    private string Create(string name, long bytes)
    {
        using FileStream file = File.Create($"{_fixture.Root}/{name}");
        file.SetLength(bytes);
        return file.Name;
    }

    /// <summary>Returns each new total size of the deleted files that are still open.</summary>
    private List<long> Watch(int milliseconds)
    {
        List<long> sizes = [];
        for (int i = 0; i < milliseconds; i += 2)
        {
            if (Nameless().Sum() is var size && sizes.LastOrDefault(-1) != size)
            {
                sizes.Add(size);
            }

            _time.Advance(2);
        }

        return sizes;
    }

    private List<long> Nameless()
    {
        // Only the last part of the root is compared, because /proc resolves the links on the way to it.
        string folder = $"/{Path.GetFileName(_fixture.Root)}/";
        List<long> sizes = [];
        foreach (string descriptor in Directory.GetFileSystemEntries("/proc/self/fd"))
        {
            if (new FileInfo(descriptor).LinkTarget is { } name && name.EndsWith(" (deleted)", StringComparison.Ordinal)
                && name.Contains(folder, StringComparison.Ordinal))
            {
                using var file = File.OpenHandle(descriptor, share: FileShare.ReadWrite);
                sizes.Add(RandomAccess.GetLength(file));
            }
        }

        return sizes;
    }
}
