using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using KRaftSharp.Log.Remote;
using KRaftSharp.Log.Remote.Layout;
using KRaftSharp.Log.Remote.Stores;
using KRaftSharp.Protocol;
using KRaftSharp.Tiering.Keys;

namespace KRaftSharp.Tests.Unit.Log.Remote;

/// <summary>One small segment, as Aiven's plugin stored it in its four forms, with a key pair for tests only.</summary>
internal static class PluginVectors
{
    public const int Plain = 0;
    public const int Compressed = 1;
    public const int Encrypted = 2;
    public const int CompressedAndEncrypted = 3;

    public const string Prefix = "cluster-a/";
    public const string Stem = Prefix + "flights-ASNFZ4mrze_-3LqYdlQyEA/7/00000000000000001000-EREiIjMzRESVVWZmd3eIiA";

    private static readonly JsonNode[] Lines =
    [
        .. File.ReadLines(Repository.PathOf("tests", "Unit", "Log", "Remote", "aiven.jsonl"))
            .Select(line => JsonNode.Parse(line)!),
    ];

    public static byte[] LogFile => Source("log");

    /// <summary>The bytes of each <see cref="IndexKind"/>.</summary>
    public static byte[][] Indexes =>
        [Source("offset"), Source("timestamp"), Source("producerSnapshot"), Source("leaderEpoch"), []];

    public static string PrivatePem { get; } = PemEncoding.WriteString("PRIVATE KEY", Source("testKeyPkcs8"));

    public static LayoutOptions Reading { get; } = new() { KeyPrefix = Prefix, ChunkBytes = 256, Keys = Ring(null) };

    public static RsaKeyRing Ring(string? activeId, string? privatePem = null, string? publicPem = null) =>
        new(activeId, new Dictionary<string, (string?, string?)> { ["k1"] = (publicPem, privatePem ?? PrivatePem) });

    public static RemoteSegment SegmentOf(int form) => new()
    {
        Partition = new RemotePartition("flights", Uuid.Parse("ASNFZ4mrze_-3LqYdlQyEA"), 7),
        Id = Uuid.Parse("EREiIjMzRESVVWZmd3eIiA"),
        StartOffset = 1000,
        EndOffset = 1023,
        MaxTimestampMs = 1760000000230,
        SizeBytes = LogFile.Length,
        Epochs = [new(3, 1000)],
        IsTxnIndexEmpty = true,
        BrokerId = 2,
        EventTimestampMs = 1760000005000,
        CustomMetadata = (string?)Lines[1 + form]["customMetadata"] is { } hex ? Convert.FromHexString(hex) : null,
    };

    public static MemoryStore StoreOf(int form)
    {
        MemoryStore store = new(new ManualTime());
        foreach ((string key, JsonNode? value) in Lines[1 + form]["objects"]!.AsObject())
        {
            store[key] = key.EndsWith(ObjectNames.Manifest, StringComparison.Ordinal)
                ? Encoding.UTF8.GetBytes((string)value!)
                : Convert.FromHexString((string)value!);
        }

        return store;
    }

    private static byte[] Source(string name) => Convert.FromHexString((string)Lines[0][name]!);
}
