using System.Globalization;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Quotas;

namespace KRaftSharp.Broker.Config;

/// <summary>A node's configs of tiered storage (KIP-405), with the dynamic values of one metadata image.</summary>
internal sealed record TieringOptions
{
    /// <summary>The time between two rounds of copying and expiry.</summary>
    public required long TaskIntervalMs { get; init; }

    /// <summary>The maximum number of partitions that copy at the same time.</summary>
    public required int MaxCopies { get; init; }

    /// <summary>The maximum number of partitions that delete remote segments at the same time.</summary>
    public required int MaxExpirations { get; init; }

    /// <summary>The quota of copies (KIP-956); <see cref="long.MaxValue"/> for none.</summary>
    public required long CopyBytesPerSecond { get; init; }

    public required QuotaWindows CopyWindows { get; init; }

    /// <summary>The quota of fetches (KIP-956); <see cref="long.MaxValue"/> for none.</summary>
    public required long FetchBytesPerSecond { get; init; }

    public required QuotaWindows FetchWindows { get; init; }

    /// <summary>The time that a fetch waits for the store (KIP-1018).</summary>
    public required int FetchMaxWaitMs { get; init; }

    /// <summary>The time that a lookup of an offset waits for the store, if its request names none (KIP-1075).
    /// </summary>
    public required long ListOffsetsTimeoutMs { get; init; }

    /// <summary>True if an empty follower starts after the last tiered offset (KIP-1023).</summary>
    public required bool FollowerStartsAtLastTiered { get; init; }

    public static bool IsEnabled(NodeConfig config) => config.IsBroker && config.GetBool(TieringKeys.Enable);

    /// <summary>Returns a function for the current options. It is cheap, and any thread can call it.</summary>
    /// <param name="maxCopies">The number of simultaneous copies for which the node has memory. It limits
    /// <c>MaxCopies</c>.</param>
    public static Func<TieringOptions> Track(NodeConfig config, Func<ConfigsImage> image, int maxCopies = int.MaxValue)
    {
        Tuple<ConfigsImage, TieringOptions>? cache = null;
        return () =>
        {
            ConfigsImage now = image();
            Tuple<ConfigsImage, TieringOptions>? cached = Volatile.Read(ref cache);
            if (!ReferenceEquals(cached?.Item1, now))
            {
                TieringOptions options = From(config, now);
                cached = Tuple.Create(now, options with { MaxCopies = Math.Min(options.MaxCopies, maxCopies) });
                Volatile.Write(ref cache, cached);
            }

            return cached!.Item2;
        };
    }

    public static TieringOptions From(NodeConfig config, ConfigsImage image)
    {
        EffectiveConfigs configs = new(config.Properties, config.NodeId);
        return new TieringOptions
        {
            TaskIntervalMs = Long("remote.log.manager.task.interval.ms"),
            MaxCopies = Int("remote.log.manager.copier.thread.pool.size"),
            MaxExpirations = Int("remote.log.manager.expiration.thread.pool.size"),
            CopyBytesPerSecond = Long("remote.log.manager.copy.max.bytes.per.second"),
            CopyWindows = QuotaWindows.OfSeconds(
                Int("remote.log.manager.copy.quota.window.num"),
                Int("remote.log.manager.copy.quota.window.size.seconds")),
            FetchBytesPerSecond = Long("remote.log.manager.fetch.max.bytes.per.second"),
            FetchWindows = QuotaWindows.OfSeconds(
                Int("remote.log.manager.fetch.quota.window.num"),
                Int("remote.log.manager.fetch.quota.window.size.seconds")),
            FetchMaxWaitMs = Int("remote.fetch.max.wait.ms"),
            ListOffsetsTimeoutMs = Long("remote.list.offsets.request.timeout.ms"),
            FollowerStartsAtLastTiered =
                configs.BrokerValue(image, "follower.fetch.last.tiered.offset.enable") == "true",
        };

        int Int(string key) => configs.BrokerInt(image, key);

        long Long(string key) => long.Parse(configs.BrokerValue(image, key)!, CultureInfo.InvariantCulture);
    }
}
