using KRaftSharp.Log.Remote.Layout;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Tiering.Keys;

namespace KRaftSharp.Tiering.Stores;

/// <summary>Reads the names, the form and the encryption of objects from the keys of Aiven's plugin.</summary>
internal static class PluginLayout
{
    private const string FormatKey = "segment.format";
    private const string FieldsKey = "custom.metadata.fields.include";
    private const string PairsKey = "encryption.key.pairs";

    /// <param name="files">The file system of the key files.</param>
    public static LayoutOptions Of(PluginKeys keys, IStorage files)
    {
        if (keys.Text(FormatKey)?.ToLowerInvariant() is { } format and not "kafka")
        {
            throw format == "iceberg"
                ? keys.Error(FormatKey, "is iceberg, which is not supported: those tables cannot be read")
                : keys.Invalid(FormatKey, "kafka");
        }

        LayoutOptions plain = new();
        return new LayoutOptions
        {
            KeyPrefix = keys.Text("key.prefix") ?? plain.KeyPrefix,
            ChunkBytes = keys.Number("chunk.size", 1, LayoutOptions.MaxChunkBytes) ?? plain.ChunkBytes,
            CustomFields = keys.List(FieldsKey).Aggregate(CustomFields.None, (all, name) => all | FieldOf(keys, name)),
            Keys = KeyRingOf(keys, files),
        };
    }

    private static CustomFields FieldOf(PluginKeys keys, string name) => name.ToUpperInvariant() switch
    {
        "REMOTE_SIZE" => CustomFields.RemoteSize,
        "OBJECT_PREFIX" => CustomFields.ObjectPrefix,
        "OBJECT_KEY" => CustomFields.ObjectKey,
        _ => throw keys.Invalid(FieldsKey, "a list of REMOTE_SIZE, OBJECT_PREFIX and OBJECT_KEY"),
    };

    // Load the key pairs even without encryption.enabled, because segments that were encrypted earlier need them.
    private static RsaKeyRing? KeyRingOf(PluginKeys keys, IStorage files)
    {
        string? active = keys.Flag("encryption.enabled") == true ? keys.Required("encryption.key.pair.id") : null;
        Dictionary<string, (string? PublicPem, string? PrivatePem)> pairs = keys.List(PairsKey).Distinct()
            .ToDictionary(
                id => id, id => (Read($"{PairsKey}.{id}.public.key.file"), Read($"{PairsKey}.{id}.private.key.file")));
        try
        {
            return active is null && pairs.Count == 0 ? null : new RsaKeyRing(active, pairs);
        }
        catch (FormatException error)
        {
            throw keys.Error(PairsKey, $"is not usable: {error.Message}");
        }

        string? Read(string key)
        {
            try
            {
                return keys.Text(key) is { } path
                    ? ByteOrderMark.Decode(files.ReadAllBytes(path))
                    : null;
            }
            catch (StorageException error)
            {
                // The message does not repeat the value, because a user may have pasted the key itself in place of its
                // path.
                throw keys.Error(key, $"names no readable file ({error.Kind})");
            }
        }
    }
}
