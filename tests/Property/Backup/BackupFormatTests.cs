using System.Text;
using System.Text.Json.Nodes;
using KRaftSharp.Backup.Format;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Tests.Property.Backup;

/// <summary>The stored example of each format version, as it is and in the hands of a fuzzer.</summary>
/// <remarks>Never write an example again: every release must read what the first one has written.</remarks>
public sealed class BackupFormatTests
{
    private const int Cases = 200;

    private static readonly string Folder = Repository.PathOf("tests", "Property", "Backup", "Stored");

    private static readonly Dictionary<string, byte[]> Example = Directory
        .GetFiles(Path.Combine(Folder, "version-1"), "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal)
        .ToDictionary(
            file => Portable.Slashes(Path.GetRelativePath(Path.Combine(Folder, "version-1"), file)),
            File.ReadAllBytes);

    private static readonly string[] OddValues =
    [
        "null", "-1", "0", "1", "7", "2147483647", "9223372036854775807", "-9223372036854775808", "1e400", "true", "[]",
        "[null]", "{}", "\"\"", "\"../../x.index\"", "\"data/../0000000001-0000000000000000/0000000000000000.index\"",
    ];

    [Fact]
    public void StoredExample_RestoredAtEachTime_GivesTheStoredResult()
    {
        BackupWorld world = Load();

        Assert.Equal((0, Example.Count), (world.Verify().Damage.Count, (int)world.Verify().Files));
        Assert.Equal(
            File.ReadAllText(Path.Combine(Folder, "version-1.txt")).ReplaceLineEndings("\n"), RestoreAll(world));
    }

    [Fact]
    public void Verify_AnyFileChangedCutOrRemoved_NamesIt()
    {
        Prng random = new((ulong)GeneratedValues.First(1));
        string whole = RestoreAll(Load());
        foreach ((string key, byte[] bytes) in Example)
        {
            byte[] changed = [.. bytes];
            changed[random.Below(bytes.Length)] ^= (byte)(1 << random.Below(8));
            byte[] other =
                Example.Last(one => one.Key != key && Path.GetExtension(one.Key) == Path.GetExtension(key)).Value;
            byte[]?[] damages = [changed, bytes[..random.Below(bytes.Length)], [.. bytes, 0], other, null];
            foreach (byte[]? damaged in damages)
            {
                BackupWorld world = Load();
                world.Store[key] = damaged;

                DamagedFileException found = Assert.Single(world.Verify().Damage);
                Assert.Equal(key, found.Key);
                Assert.Matches("^(damaged: .+|missing)$", found.State);
                Assert.Equal($"the file {key} is {found.State.Replace("damaged", "corrupt")}", found.Message);
                Exception? error = Record.Exception(() => Assert.Equal(whole, RestoreAll(world)));
                LazyAssert.True(error is null || (error as DamagedFileException)?.Key == key, () => $"{key}: {error}");
            }
        }
    }

    [Fact]
    public void Read_NewerVersion_IsNoDamage()
    {
        BackupWorld world = Load();
        string key = Example.Keys.Last(one => one.EndsWith(".point", StringComparison.Ordinal));
        world.Store[key] = SealedFile.Seal("{}"u8, SealedFile.Version + 1);

        Assert.Contains("version 2", Assert.Throws<BackupException>(() => world.Verify()).Message);
        Assert.Contains("version 2", Assert.Throws<BackupException>(() => world.Create()).Message);
    }

    /// <summary>The checksums are made right again, so that the changes reach the reader.</summary>
    [Fact]
    [Trait("Category", "Slow")]
    public void Read_FuzzedContentsWithRightChecksums_IsRefusedOrRestored()
    {
        int accepted = 0;
        foreach (int seed in Enumerable.Range(GeneratedValues.First(0), Cases))
        {
            BackupWorld world = Load();
            Fuzz(world, new Prng((ulong)seed));

            bool isWhole = world.Verify().Damage.Count == 0;
            Exception? error = Record.Exception(() => RestoreAll(world));

            // Only a restore with new offsets reads inside the batches, and a name can be reserved or lost.
            Assert.True(
                error is null or BackupException && !(isWhole && error is DamagedFileException),
                $"seed {seed}: {error}");
            Assert.True(Record.Exception(() => world.Prune(0)) is null or DamagedFileException, $"seed {seed}");
            accepted += isWhole ? 1 : 0;
        }

        Assert.InRange(accepted, Cases / 20, Cases - (Cases / 20));
    }

    private static BackupWorld Load()
    {
        BackupWorld world = new(seed: 0);
        Example.ToList().ForEach(file => world.Store[file.Key] = file.Value);
        return world;
    }

    /// <summary>Restores the newest point in both ways, and the times at and between the points.</summary>
    internal static string RestoreAll(BackupWorld world)
    {
        long[] times =
        [
            .. world.Run(async () => await (await world.Archive.ListPointsAsync(default))
                .ReadSummariesAsync(world.Archive, default)).Select(point => point.Time),
        ];
        StringBuilder text = new();
        foreach ((long? until, bool keepsOffsets) in times.Zip(times.Skip(1), (one, next) => (one + next) / 2)
            .Select(time => ((long?)time, true)).Append((null, true)).Append((null, false)))
        {
            TargetCluster target = new(keepsOffsets) { ChecksBatches = false };
            world.Restore(target, until);
            text.Append($"# until {until}, {(keepsOffsets ? "same" : "new")} offsets\n{target}\n");
        }

        return text.ToString();
    }

    private static void Fuzz(BackupWorld world, Prng random)
    {
        string key = Example.Keys.ElementAt(random.Below(Example.Count));
        if (!key.EndsWith(".batches", StringComparison.Ordinal))
        {
            Rewrite(world, key, json => Mutate(json, random));
            return;
        }

        byte[] bytes = [.. Example[key]];
        bytes[random.Below(bytes.Length)] = (byte)random.Below(256);
        world.Store[key] = bytes;
        int number = int.Parse(Path.GetFileNameWithoutExtension(key), null);
        string? run = BackupKeys.RunOf(key);
        Rewrite(world, Example.Keys.Single(one => BackupKeys.IsIndex(one) && BackupKeys.RunOf(one) == run), json =>
        {
            JsonNode file = json["files"]!.AsArray().Single(one => (int)one!["number"]! == number)!;
            file["checksum"] = Crc32C.Compute(bytes);
            foreach (JsonNode? piece in file["pieces"]!.AsArray())
            {
                piece!["checksum"] = Crc32C.Compute(bytes.AsSpan((int)piece["position"]!, (int)piece["size"]!));
            }
        });
    }

    /// <summary>Changes a file's JSON. An index gets its new name, also in the files that name it.</summary>
    private static void Rewrite(BackupWorld world, string key, Action<JsonNode> change)
    {
        JsonNode json = JsonNode.Parse(SealedFile.Unseal(key, world.Store[key]!))!;
        change(json);
        byte[] file = SealedFile.Seal(Encoding.UTF8.GetBytes(json.ToJsonString()), SealedFile.Version);
        string name =
            BackupKeys.IsIndex(key) ? BackupKeys.Index(BackupKeys.RunOf(key)!, SealedFile.ChecksumOf(file)) : key;
        (world.Store[key], world.Store[name]) = (null, file);
        while (name != key && world.Store.Entries.Select(one => one.Key).FirstOrDefault(Names) is { } user)
        {
            Rewrite(world, user, other => Values(other).Where(one => one.ToString() == key).ToList()
                .ForEach(one => one.ReplaceWith(name)));
        }

        bool Names(string user) => !user.EndsWith(".batches", StringComparison.Ordinal)
            && Encoding.UTF8.GetString(SealedFile.Unseal(user, world.Store[user]!)).Contains(key);
    }

    private static void Mutate(JsonNode json, Prng random)
    {
        JsonNode[] nodes = [.. Nodes(json).Skip(1)];
        JsonNode node = nodes[random.Below(nodes.Length)];
        switch (random.Below(5), node.Parent)
        {
            case (0, JsonArray array):
                array.Add(node.DeepClone());
                break;
            case (1, JsonArray array):
                array.Remove(node);
                break;
            case (1, JsonObject owner):
                owner.Remove(node.GetPropertyName());
                break;
            case (2, _):
                node.ReplaceWith(nodes[random.Below(nodes.Length)].DeepClone());
                break;
            default:
                node.ReplaceWith(JsonNode.Parse(OddValues[random.Below(OddValues.Length)]));
                break;
        }
    }

    private static IEnumerable<JsonNode> Values(JsonNode json) => Nodes(json).OfType<JsonValue>();

    private static IEnumerable<JsonNode> Nodes(JsonNode? node) => node switch
    {
        JsonObject members => members.SelectMany(one => Nodes(one.Value)).Prepend(node),
        JsonArray items => items.SelectMany(Nodes).Prepend(node),
        null => [],
        _ => [node],
    };
}
