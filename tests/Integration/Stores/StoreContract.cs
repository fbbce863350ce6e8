using KRaftSharp.Log.Remote;
using KRaftSharp.Log.Remote.Stores;
using KRaftSharp.Log.Storage;

namespace KRaftSharp.Tests.Integration.Stores;

/// <summary>The promises of <see cref="IObjectStore"/>, checked on an empty store of any kind.</summary>
internal sealed class StoreContract(IObjectStore store)
{
    /// <summary>The smallest part that S3 allows.</summary>
    public const int PartBytes = 5 << 20;

    private static readonly CancellationToken None = CancellationToken.None;

    /// <summary>The longest name of a topic that the store takes.</summary>
    public int TopicLength { get; init; } = 249;

    /// <param name="listed">A number of objects that needs more than one page.</param>
    public async Task CheckAsync(int listed)
    {
        await StoreTrial.RunAsync(store, "trial", 1, None);
        await CheckRangesAsync();
        await CheckLargeAsync();
        await CheckCreationAsync();
        await CheckKeysAsync();
        await CheckListAsync(listed);
        await CheckFailedWritesAsync();
        await store.DeleteAsync([.. await KeysAsync(""), "absent", "absent/too"], None);
        await store.DeleteAsync([], None);
        Assert.Empty(await KeysAsync(""));
    }

    public static async Task<string> FailsAsync(ObjectStoreError wanted, Func<Task> call)
    {
        ObjectStoreException error = await Assert.ThrowsAsync<ObjectStoreException>(call);
        Assert.True(wanted == error.Error, $"{error.Error}: {error.Message}");
        return error.Message;
    }

    /// <summary>Checks that no kind of call takes a failing store for an empty one.</summary>
    public static async Task FailsAlwaysAsync(ObjectStoreError wanted, IObjectStore failing)
    {
        Func<Task>[] calls =
        [
            () => failing.ReadAsync("a/b", 0, new byte[1], None),
            () => failing.ListAsync("a/", None).ToListAsync().AsTask(),
            () => failing.DeleteAsync(["a/b"], None),
            () => failing.TryCreateAsync("a/b", new byte[1], None),
            () => failing.WriteAsync("a/b", new BytesContent(new byte[1]), None),
        ];
        foreach (Func<Task> call in calls)
        {
            Assert.Contains(failing.Name, await FailsAsync(wanted, call));
        }
    }

    public static byte[] Bytes(int count)
    {
        byte[] bytes = new byte[count];
        new Random(count).NextBytes(bytes);
        return bytes;
    }

    private async Task CheckRangesAsync()
    {
        byte[] bytes = Bytes(1000);
        await WriteAsync("a/one", Bytes(5000));
        await WriteAsync("a/one", bytes);
        await WriteAsync("a/empty", []);

        Assert.Equal(bytes, await ReadAsync("a/one", 0, 1000));
        Assert.Equal(bytes[10..30], await ReadAsync("a/one", 10, 20));
        Assert.Equal(bytes[990..], await ReadAsync("a/one", 990, 500));
        Assert.Equal(new ObjectRead(1, 1000), await store.ReadAsync("a/one", 999, new byte[9], None));
        Assert.Empty(await ReadAsync("a/one", 1000, 10));
        Assert.Empty(await ReadAsync("a/one", 5000, 10));
        Assert.Empty(await ReadAsync("a/one", 5, 0));
        Assert.Empty(await ReadAsync("a/empty", 0, 10));
        Assert.Contains("a/none", await FailsAsync(ObjectStoreError.Missing, () => ReadAsync("a/none", 0, 1)));
        await FailsAsync(ObjectStoreError.Missing, () => ReadAsync("none/at/all", 7, 1));
    }

    private async Task CheckLargeAsync()
    {
        byte[] bytes = Bytes((2 * PartBytes) + 17);
        await WriteAsync("large", bytes);

        byte[] read = await ReadAsync("large", 0, bytes.Length + 1);
        Assert.True(bytes.SequenceEqual(read));
        Assert.Equal(bytes[(PartBytes - 3)..(PartBytes + 3)], await ReadAsync("large", PartBytes - 3, 6));
    }

    private async Task CheckCreationAsync()
    {
        bool[] results = await Task.WhenAll(
            Enumerable.Range(0, 8).Select(i => store.TryCreateAsync("owner/id", new[] { (byte)i }, None)));

        Assert.Single(results, isCreated => isCreated);
        Assert.False(await store.TryCreateAsync("owner/id", new byte[] { 99 }, None));
        Assert.Equal([(byte)Array.IndexOf(results, true)], await ReadAsync("owner/id", 0, 9));
        Assert.Equal(["owner/id"], await KeysAsync("owner"));
    }

    private async Task CheckKeysAsync()
    {
        string longest = $"keys/{new string('t', TopicLength)}-{new string('i', 22)}";
        string[] keys =
            ["keys/a b+c&d=e%20#ü/.x", $"{longest}/0/00000000000000000000-_-.log", $"{longest}.json", "keys/..a"];
        await Task.WhenAll(keys.Select(key => WriteAsync(key, Bytes(key.Length))));

        Assert.Equal(keys.Order(StringComparer.Ordinal), await KeysAsync("keys/"));
        Assert.Equal([keys[1]], await KeysAsync($"{longest}/"));
        Assert.Equal([keys[2], keys[1]], await KeysAsync(longest[..^5]));
        foreach (string key in keys)
        {
            Assert.Equal(Bytes(key.Length), await ReadAsync(key, 0, 999));
        }
    }

    private async Task CheckListAsync(int count)
    {
        DateTimeOffset start = DateTimeOffset.UtcNow;
        string[] keys =
            [.. Enumerable.Range(0, count).Select(i => $"many/{i % 3}/{i:d5}").Order(StringComparer.Ordinal)];
        await Parallel.ForEachAsync(
            keys, new ParallelOptions { MaxDegreeOfParallelism = 8 }, (key, _) => new(WriteAsync(key, Bytes(3))));
        await WriteAsync("many-more", []);

        Assert.Equal(keys, await KeysAsync("many/"));
        Assert.Equal(count + 1, (await KeysAsync("man")).Length);
        Assert.Equal(["many/1/00001", "many/1/00004", "many/1/00007"], await KeysAsync("many/1/0000"));
        Assert.Empty(await KeysAsync("many/7/"));
        ObjectEntry entry = Assert.Single(await store.ListAsync("many/0/00000", None).ToListAsync());
        Assert.Equal(3, entry.Size);
        Assert.InRange(entry.WrittenAt, start.AddSeconds(-2), DateTimeOffset.UtcNow.AddSeconds(2));
    }

    private async Task CheckFailedWritesAsync()
    {
        await WriteAsync("cut/old", Bytes(3));
        foreach (string key in new[] { "cut/old", "cut/new" })
        {
            await Assert.ThrowsAsync<StorageException>(() => store.WriteAsync(key, new FailingContent(), None));
        }

        await Assert.ThrowsAnyAsync<OperationCanceledException>(
            () => store.WriteAsync("cut/new", new BytesContent(Bytes(3)), new CancellationToken(canceled: true)));
        await store.AbortWritesAsync("cut/", DateTimeOffset.UtcNow.AddMinutes(1), None);

        Assert.Equal(["cut/old"], await KeysAsync("cut/"));
        Assert.Equal(Bytes(3), await ReadAsync("cut/old", 0, 9));
    }

    private Task WriteAsync(string key, byte[] bytes) => store.WriteAsync(key, new BytesContent(bytes), None);

    private async Task<byte[]> ReadAsync(string key, long position, int count)
    {
        byte[] buffer = new byte[count];
        return buffer[..(await store.ReadAsync(key, position, buffer, None)).Count];
    }

    private async Task<string[]> KeysAsync(string prefix) =>
        [.. (await store.ListAsync(prefix, None).ToListAsync()).Select(one => one.Key).Order(StringComparer.Ordinal)];

    /// <summary>Two parts, of which the writer's own disk cannot read the second.</summary>
    private sealed class FailingContent : IObjectContent
    {
        public long Length => PartBytes + 1;

        public void Read(long position, Span<byte> buffer)
        {
            if (position + buffer.Length > PartBytes)
            {
                throw new StorageException(StorageErrorKind.Io, "/logs/t-0/0.log");
            }
        }
    }
}
