using KRaftSharp.Log.Remote;
using KRaftSharp.Log.Remote.Stores;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Tiering.Stores;
using static KRaftSharp.Tests.Integration.Stores.StoreContract;

namespace KRaftSharp.Tests.Integration.Stores;

[Trait("Category", "Slow")]
public sealed class FolderStoreTests : IDisposable
{
    private readonly string _parent = Directory.CreateTempSubdirectory("kraftsharp-folder-").FullName;

    private string Root => Path.Combine(_parent, "deep", "store");

    public void Dispose() => Directory.Delete(_parent, recursive: true);

    [Fact]
    public async Task Contract_Folder_HoldsAndLeavesNothing()
    {
        await new StoreContract(Open()).CheckAsync(listed: 12);

        Assert.Empty(Directory.GetFileSystemEntries(Root));
    }

    [Fact]
    public Task Contract_MemoryBehindTheTwin_Holds() => new StoreContract(
        new FaultyStore(new MemoryStore(TimeProvider.System), TimeProvider.System, new Prng(1))).CheckAsync(2000);

    [Theory]
    [InlineData(0, 2 * WorkSlices.Bytes, 2 * WorkSlices.Bytes)]
    [InlineData(0, 3 * WorkSlices.Bytes, 2 * WorkSlices.Bytes)]
    [InlineData(1, 3 * WorkSlices.Bytes, (2 * WorkSlices.Bytes) - 1)]
    [InlineData(5, WorkSlices.Bytes + 1, WorkSlices.Bytes + 1)]
    public async Task Read_AcrossPieces_FillsTheBufferUpToTheEnd(int position, int wanted, int count)
    {
        (IObjectStore store, byte[] bytes, byte[] buffer) = (Open(), new byte[2 * WorkSlices.Bytes], new byte[wanted]);
        new Random(1).NextBytes(bytes);
        await store.WriteAsync("a", new BytesContent(bytes), default);

        Assert.Equal(new ObjectRead(count, bytes.Length), await store.ReadAsync("a", position, buffer, default));
        Assert.Equal(bytes[position..(position + count)], buffer[..count]);
    }

    [Theory]
    [InlineData("../outside")]
    [InlineData("a/../../outside")]
    [InlineData("/outside")]
    [InlineData("..\\outside")]
    [InlineData("a//b")]
    [InlineData("a/")]
    [InlineData("")]
    [InlineData("a\0")]
    [InlineData("a.0123456789abcdef.partial")]
    public async Task Key_NotAPlainPath_IsRejected(string key)
    {
        IObjectStore store = Open();
        await WriteAsync(store, "kept");
        await File.WriteAllTextAsync(Path.Combine(Root, "..", "outside"), "mine");

        await FailsAsync(ObjectStoreError.Denied, () => WriteAsync(store, key));
        await FailsAsync(ObjectStoreError.Denied, () => store.ReadAsync(key, 0, new byte[9], default));
        await FailsAsync(ObjectStoreError.Denied, () => store.DeleteAsync([key], default));
        await FailsAsync(ObjectStoreError.Denied, () => store.ListAsync("../", default).ToListAsync().AsTask());
        Assert.Equal("mine", await File.ReadAllTextAsync(Path.Combine(Root, "..", "outside")));
    }

    [Fact]
    public async Task Write_NewFoldersAndFiles_AreForTheOwnerOnly()
    {
        await WriteAsync(Open(), "a/b");

        foreach (string path in new[] { Root, $"{Root}/a", $"{Root}/a/b" })
        {
            Assert.True(OperatingSystem.IsWindows() || ((int)File.GetUnixFileMode(path) & 0b111_111) == 0, path);
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Calls_FolderIsAway_FailAndDoNotCreateIt(bool isReplacedByAFile)
    {
        IObjectStore store = Open();
        await WriteAsync(store, "a/b");
        Directory.Move(Root, Root + ".away");
        await (isReplacedByAFile ? File.WriteAllTextAsync(Root, "") : Task.CompletedTask);

        await FailsAlwaysAsync(ObjectStoreError.NoStore, store);
        await FailsAlwaysAsync(ObjectStoreError.NoStore, Open(createsFolder: false));
        Assert.False(Directory.Exists(Root));
    }

    [Fact]
    public async Task CutOffWrites_AreUnlisted_AndLeaveByAgeOrWithTheirKey()
    {
        IObjectStore store = Open();
        await WriteAsync(store, "a/whole");
        string[] partial =
            [.. "old new deleted".Split(' ').Select(name => $"{Root}/a/{name}.0123456789abcdef.partial")];
        Array.ForEach(partial, path => File.WriteAllText(path, "half"));
        File.SetLastWriteTimeUtc(partial[0], DateTime.UtcNow.AddHours(-2));

        Assert.Single(await store.ListAsync("", default).ToListAsync());
        await store.AbortWritesAsync("a/", DateTimeOffset.UtcNow.AddHours(-1), default);
        await store.DeleteAsync(["a/deleted"], default);

        Assert.Equal([false, true, false], partial.Select(File.Exists));
    }

    [Fact]
    public Task Write_WhileAnotherNodeEmptiesTheFolder_Succeeds()
    {
        return Task.WhenAll(Enumerable.Range(0, 3).Select(node => RunAsync(Open(), $"topic/0/{node}")));

        static async Task RunAsync(IObjectStore store, string key)
        {
            for (int round = 0; round < 30; round++)
            {
                await WriteAsync(store, key);
                await store.DeleteAsync([key], default);
            }
        }
    }

    private static Task WriteAsync(IObjectStore store, string key) =>
        store.WriteAsync(key, new BytesContent(Bytes(3)), default);

    private IObjectStore Open(bool createsFolder = true) =>
        new StoreFactory().Open(StoreAddress.Parse(Root), createsFolder);
}
