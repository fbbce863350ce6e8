using KRaftSharp.Broker.Config;
using KRaftSharp.Log.Remote.Layout;
using KRaftSharp.Log.Remote.Stores;
using KRaftSharp.Log.Storage;
using KRaftSharp.Quorum.Configs;

namespace KRaftSharp.Tiering.Stores;

/// <summary>The store and the layout that a node's config names, by our URL or by the keys of Aiven's plugin.</summary>
/// <param name="Address">Null if the config names no store.</param>
/// <param name="Warnings">One line for each key without an effect.</param>
internal sealed record StoreConfig(StoreAddress? Address, LayoutOptions Layout, IReadOnlyList<string> Warnings)
{
    private const string UrlKey = OwnConfigs.RemoteStorageUrl;
    private const string ClassKey = "remote.log.storage.manager.class.name";
    private const string ClassPathKey = "remote.log.storage.manager.class.path";
    private const string AivenClass = "io.aiven.kafka.tieredstorage.RemoteStorageManager";

    /// <summary>Returns null for a node without tiered storage.</summary>
    /// <param name="needsStore">False if the host has a store of its own for the node.</param>
    /// <exception cref="NodeConfigException">The keys are incomplete or wrong, or ask for what is not supported.
    /// </exception>
    public static StoreConfig? From(NodeConfig config, bool needsStore = true) =>
        TieringOptions.IsEnabled(config) ? Read(config, needsStore) : null;

    /// <summary>Returns the lines for a broker that names a store and does not use it.</summary>
    public static IEnumerable<string> UnusedOn(NodeConfig config) => config.IsBroker
        ? new PluginKeys(config.Properties).Unread
            .Concat(new[] { UrlKey, ClassKey, ClassPathKey }.Where(config.IsSet))
            .Select(key => NoEffect(key, $"{TieringKeys.Enable} is not true"))
        : [];

    private static StoreConfig Read(NodeConfig config, bool needsStore)
    {
        PluginKeys keys = new(config.Properties);
        List<string> warnings = [];
        StoreAddress? ofUrl = UrlOf(config);
        if (config.GetString(ClassKey) is { } plugin and not AivenClass)
        {
            warnings.Add(ofUrl is not null || !needsStore
                ? NoEffect(ClassKey, "Java plugins cannot be loaded; only objects in Aiven's layout are read")
                : throw new NodeConfigException($"{ClassKey}={plugin}: Java plugins cannot be loaded, and only the "
                    + $"settings and objects of {AivenClass} are understood. Keep this node on Apache Kafka, or set "
                    + $"{UrlKey} if the store is empty or has that layout."));
        }

        StoreAddress? ofPlugin = PluginAddress.PlaceOf(keys);
        if (ofUrl is not null && ofPlugin is not null && $"{ofUrl}" != $"{ofPlugin}")
        {
            throw new NodeConfigException(
                $"{UrlKey} names {ofUrl}, but {keys.Prefix}{PluginAddress.BackendKey} leads to {ofPlugin}. Keep one.");
        }

        StoreAddress? address = (ofUrl ?? ofPlugin) is { } place ? PluginAddress.Complete(place, keys) : null;
        if (address is null && needsStore)
        {
            throw new NodeConfigException($"{TieringKeys.Enable}=true needs an object store: set {UrlKey} to "
                + "file:///DIRECTORY, s3://BUCKET/PREFIX or azure://CONTAINER/PREFIX.");
        }

        CheckFolder(config, address);
        LayoutOptions layout = PluginLayout.Of(keys, new DiskStorage());
        string[] compression = ["compression.enabled", "compression.heuristic.enabled"];
        warnings.AddRange(compression.Where(key => keys.Flag(key) == true).Select(key => NoEffect(
            keys.Prefix + key, "compressed segments are read, but new ones keep the compression of their producers")));
        warnings.AddRange(keys.Unread.Select(key => NoEffect(key, ReasonFor(key[keys.Prefix.Length..]))));
        if (config.IsSet(ClassPathKey))
        {
            warnings.Add(NoEffect(ClassPathKey, "the drivers are built in"));
        }

        return new StoreConfig(address, layout, warnings);
    }

    private static StoreAddress? UrlOf(NodeConfig config)
    {
        try
        {
            // Release 0.2 accepted a relative path. So one is still allowed if that folder exists, because it may hold
            // uploaded segments.
            return config.GetString(UrlKey) is { Length: > 0 } url
                ? StoreUrl.Parse(url, allowsRelativePath: Directory.Exists(url))
                : null;
        }
        catch (FormatException error)
        {
            throw new NodeConfigException($"{UrlKey} is not valid: {error.Message}");
        }
    }

    // Refuses a store inside a log directory, because a start takes every folder there for a partition.
    private static void CheckFolder(NodeConfig config, StoreAddress? address)
    {
        if (address is { Kind: StoreKind.Folder } && config.LogDirectories.Append(config.MetadataDirectory)
            .FirstOrDefault(directory => $"{address.Root}/".StartsWith(
                $"{StoreUrl.FolderAt(directory).Root}/", StringComparison.Ordinal)) is { } holder)
        {
            throw new NodeConfigException(
                $"The store {address} is inside the log directory {holder}. Choose one that all brokers share.");
        }
    }

    private static string ReasonFor(string key) => key.Split('.') switch
    {
        ["fetch", ..] => "remote reads have one cache in memory, with a limit of its own",
        ["encryption", ..] => "encryption is off, or the pair is not listed",
        ["storage", "proxy", ..] => "set HTTPS_PROXY in the environment",
        ["storage", "aws", "credentials", "provider", ..] =>
            "the credentials are the first of: settings, variables, web identity, profile, role of the container or "
            + "machine",
        ["upload", "rate", ..] => "use remote.log.manager.copy.max.bytes.per.second",
        _ => "the setting is unknown, or does not apply to this store and its credentials",
    };

    private static string NoEffect(string key, string reason) => $"configuration {key} has no effect: {reason}";
}
