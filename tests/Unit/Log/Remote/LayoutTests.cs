using System.Security.Cryptography;
using System.Text;
using KRaftSharp.Log.Remote;
using KRaftSharp.Log.Remote.Layout;
using KRaftSharp.Log.Remote.Stores;
using KRaftSharp.Protocol.Primitives;
using static KRaftSharp.Tests.Unit.Log.Remote.PluginVectors;

namespace KRaftSharp.Tests.Unit.Log.Remote;

/// <summary>The objects of a segment, compared with those of Aiven's plugin.</summary>
public sealed class LayoutTests
{
    private readonly MemoryStore _store = new(new ManualTime());

    public LayoutTests() => Require.Keys();

    public static TheoryData<int> Forms => [Plain, Compressed, Encrypted, CompressedAndEncrypted];

    [Theory]
    [MemberData(nameof(Forms))]
    public async Task Read_EachFormOfThePlugin_GivesTheSegmentAndItsIndexes(int form)
    {
        SegmentStore segments = new(StoreOf(form), Reading);
        StoredSegment stored = await segments.OpenAsync(SegmentOf(form), default);
        byte[] middle = new byte[512];
        await stored.ReadAsync(256, middle, default);

        Assert.Equal(LogFile[256..768], middle);
        Assert.Equal([LogFile, .. Indexes], await ReadAllAsync(segments, SegmentOf(form)));
        Assert.Equal(Indexes[3], (await segments.ReadStateAsync(SegmentOf(form), default)).EpochFile);
    }

    [Fact]
    public async Task Upload_PlainForm_IsThatOfThePluginByteForByte()
    {
        List<string> order = [];
        FaultyStore watched = new(_store, new ManualTime(), new Prng(1));
        watched.Faults.Before = (_, key) =>
        {
            order.Add(key[Stem.Length..]);
            return Task.CompletedTask;
        };

        Assert.Null((await UploadAsync(new SegmentStore(watched, Reading), Indexes)).CustomMetadata);

        MemoryStore expected = StoreOf(Plain);
        Assert.Equal([".log", ".indexes", ".rsm-manifest"], order);
        Assert.All(expected.Entries, entry => Assert.Equal(expected[entry.Key], _store[entry.Key]));
    }

    [Fact]
    public void CustomMetadata_OfThePlugin_IsReadAndWrittenAlike()
    {
        byte[] bytes = SegmentOf(Compressed).CustomMetadata!;
        CustomMetadata expected =
            new(StoreOf(Compressed).Entries.Sum(entry => entry.Size), Prefix, Stem[Prefix.Length..], null);

        Assert.Equal(expected, CustomMetadata.Parse(bytes));
        Assert.Equal(bytes, expected.ToBytes());
    }

    [Theory]
    [InlineData(1)]
    [InlineData(100)]
    [InlineData(933)]
    [InlineData(4096)]
    public async Task Upload_WithAnActiveKey_HidesAllBytesAndReadsBack(int chunkBytes)
    {
        byte[][] indexes = [[], .. Indexes[1..4], new byte[34]];
        LayoutOptions options = Reading with { Keys = Ring("k1"), ChunkBytes = chunkBytes };

        RemoteSegment segment = await UploadAsync(new SegmentStore(_store, options), indexes);

        Assert.Equal([LogFile, .. indexes], await ReadAllAsync(new SegmentStore(_store, Reading), segment));
        Assert.Equal(-1, _store[Stem + ".log"].AsSpan().IndexOf("xxxxxxxx"u8));
        Assert.Equal(-1, _store[Stem + ".indexes"].AsSpan().IndexOf(indexes[3]));
    }

    [Fact]
    public void EncryptedContent_ReadInPiecesAndInAnyOrder_IsAlwaysTheSame()
    {
        ChunkMap chunks = ChunkMap.Growing(50, LogFile.Length, ChunkCipher.AddedBytes);
        EncryptedContent content = new(new BytesContent(LogFile), chunks, new ChunkCipher(new byte[32], [1]));
        byte[] whole = new byte[content.Length];
        content.Read(0, whole);
        Prng random = new(1);

        for (int i = 0; i < 300; i++)
        {
            int position = random.Below(whole.Length);
            byte[] piece = new byte[random.Below(Math.Min(200, whole.Length - position) + 1)];
            content.Read(position, piece);
            Assert.Equal(whole[position..(position + piece.Length)], piece);
        }

        Assert.Equal(chunks.Count, whole.Chunk(78).Select(one => Convert.ToHexString(one, 0, 12)).Distinct().Count());
    }

    [Fact]
    public async Task Open_WithoutTheRightKeyPair_NamesTheCause()
    {
        using RSA other = RSA.Create(1536);
        LayoutOptions wrong = Reading with { Keys = Ring(null, other.ExportRSAPrivateKeyPem()) };

        Assert.Contains("'k1', which this node lacks", await ErrorAsync(Reading with { Keys = null }));
        Assert.Contains("'k1' does not decrypt", await ErrorAsync(wrong));
        Assert.Contains("does not match", Refusal(() => Ring("k1", publicPem: other.ExportSubjectPublicKeyInfoPem())));
        Assert.Contains("no private RSA key", Refusal(() => Ring("k1", other.ExportSubjectPublicKeyInfoPem())));
        Assert.Contains("no private RSA key", Refusal(() => Ring("k1", "text")));
        Assert.Contains("'k2'", Refusal(() => Ring("k2")));
        Assert.Equal("k1", Ring("k1", "\uFEFF" + PrivatePem.ReplaceLineEndings("\r\n")).ActiveId);

        static string Refusal(Func<object> create) => Assert.Throws<FormatException>(create).Message;

        static async Task<string> ErrorAsync(LayoutOptions options) => (await Assert.ThrowsAsync<ObjectStoreException>(
            () => new SegmentStore(StoreOf(Encrypted), options).OpenAsync(SegmentOf(Encrypted), default))).Message;
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task ChangedPrefix_NamesInTheMetadata_AreReadAndDeleted(bool isManifestMoved)
    {
        MemoryStore store = StoreOf(Compressed);
        SegmentStore segments = new(store, Reading with { KeyPrefix = "b-" });
        string manifest = Stem + ObjectNames.Manifest;
        if (isManifestMoved)
        {
            (store["b-" + manifest[Prefix.Length..]], store[manifest]) = (store[manifest], null);
        }

        Assert.Equal(LogFile, (await ReadAllAsync(segments, SegmentOf(Compressed)))[0]);
        await segments.DeleteAsync(SegmentOf(Compressed), default);
        Assert.Empty(store.Entries);
    }

    [Fact]
    public async Task Open_LongManifestWithUnknownFields_IsRead()
    {
        MemoryStore store = StoreOf(Plain);
        string manifest = Encoding.UTF8.GetString(store[Stem + ObjectNames.Manifest]!);
        store[Stem + ObjectNames.Manifest] =
            Encoding.UTF8.GetBytes($"{{\"later\":\"{new string('x', 9000)}\",{manifest[1..]}");

        Assert.Equal(LogFile, (await ReadAllAsync(new SegmentStore(store, Reading), SegmentOf(Plain)))[0]);
    }

    [Theory]
    [InlineData(Stem + ".log", true)]
    [InlineData(Stem + ".rsm-manifest", true)]
    [InlineData(Stem + ".log.1.partial", false)]
    [InlineData(Stem, false)]
    [InlineData("other/" + Stem + ".log", false)]
    [InlineData(Prefix + "b/" + Stem + ".log", false)]
    [InlineData(Prefix + "flights-ASNFZ4mrze_-3LqYdlQyEA/07/00000000000000001000-EREiIjMzRESVVWZmd3eIiA.log", false)]
    [InlineData(Prefix + "kraftsharp/cluster-id", false)]
    public void TryParse_OnlyTheKeysOfSegments_AreAccepted(string key, bool isValid)
    {
        RemoteSegment segment = SegmentOf(Plain);

        Assert.Equal(isValid, ObjectNames.TryParse(key, Prefix, out ObjectName name));
        Assert.True(!isValid || name == new ObjectName("flights", segment.Partition.TopicId, 7, 1000, segment.Id));
    }

    /// <summary>Only the encrypted forms can notice every change. The batches of the others have checksums.</summary>
    [Theory]
    [MemberData(nameof(Forms))]
    public async Task Read_ChangedObjects_FailsOnlyWithAnErrorThatNamesOne(int form)
    {
        Prng random = new((ulong)GeneratedValues.First(1));
        LayoutOptions options = Reading with { Keys = new RememberedKeys(Reading.Keys!) };
        for (int i = 0; i < 1500; i++)
        {
            MemoryStore store = StoreOf(form);
            string key = store.Entries[Math.Min(2, random.Below(5))].Key;
            store[key] = Mutate(store[key]!, random);
            try
            {
                byte[][] read = await ReadAllAsync(new SegmentStore(store, options), SegmentOf(form));
                Assert.True(form < Encrypted || read[0].SequenceEqual(LogFile));
            }
            catch (ObjectStoreException error)
            {
                Assert.Equal(ObjectStoreError.Damaged, error.Error);
                Assert.Contains(Stem, error.Message);
            }
        }
    }

    [Fact]
    public void Parsers_ChangedInput_DoNotThrow()
    {
        Prng random = new((ulong)GeneratedValues.First(1));
        for (int i = 0; i < 3000; i++)
        {
            CustomMetadata.Parse(Mutate(SegmentOf(Compressed).CustomMetadata!, random));
            ObjectNames.TryParse(
                Encoding.Latin1.GetString(Mutate(Encoding.ASCII.GetBytes(Stem + ".log"), random)), Prefix, out _);
            byte[] sizes = Mutate(Convert.FromHexString("00000004000000B5011E000800000077"), random);
            byte[] frame = [0x28, 0xB5, 0x2F, 0xFD, 0x20, (byte)sizes.Length, (byte)(1 + (8 * sizes.Length)), 0, 0];
            Assert.True(Record.Exception(() => ChunkMap.Variable(256, 933, [.. frame, .. sizes]))
                is null or InvalidDataException);
        }
    }

    private static byte[] Mutate(byte[] bytes, Prng random)
    {
        int at = random.Below(bytes.Length);
        return random.Below(5) switch
        {
            0 => bytes[..at],
            1 => [.. bytes[..at], .. bytes[(at + 1)..]],
            2 => [.. bytes[..at], (byte)"0123456789-"[random.Below(11)], .. bytes[at..]],
            _ => [.. bytes[..at], (byte)(bytes[at] ^ (1 << random.Below(8))), .. bytes[(at + 1)..]],
        };
    }

    private static async Task<RemoteSegment> UploadAsync(SegmentStore segments, byte[][] indexes)
    {
        byte[]? custom = await segments.UploadAsync(
            SegmentOf(Plain), new BytesContent(LogFile), [.. indexes], CancellationToken.None);
        return SegmentOf(Plain) with { CustomMetadata = custom };
    }

    private static async Task<byte[][]> ReadAllAsync(SegmentStore segments, RemoteSegment segment)
    {
        StoredSegment stored = await segments.OpenAsync(segment, default);
        List<byte[]> files = [new byte[segment.SizeBytes]];
        await stored.ReadAsync(0, files[0], default);
        foreach (IndexKind kind in Enum.GetValues<IndexKind>())
        {
            files.Add(await stored.ReadIndexAsync(kind, default));
        }

        return [.. files];
    }

    /// <summary>Spares the fuzzing thousands of RSA operations.</summary>
    private sealed class RememberedKeys(IKeyRing inner) : IKeyRing
    {
        private (string Id, byte[] Wrapped, byte[]? Key)? _first;

        public string? ActiveId => null;

        public byte[] Wrap(byte[] dataKey) => inner.Wrap(dataKey);

        public byte[]? Unwrap(string id, byte[] wrapped)
        {
            _first ??= inner.Unwrap(id, wrapped) is { } key ? (id, wrapped, key) : null;
            return _first?.Id == id && _first.Value.Wrapped.SequenceEqual(wrapped) ? _first.Value.Key : null;
        }
    }
}
