using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Broker.Subscription;

/// <summary>The current value of a dynamic broker config (KIP-226), cached per image. Any thread.</summary>
internal sealed class DynamicValue<T>(
    Func<ConfigsImage> image, EffectiveConfigs configs, string key, Func<string, T> parse)
{
    private CacheEntry? _cached;

    public T Value
    {
        get
        {
            ConfigsImage now = image();
            CacheEntry? cached = Volatile.Read(ref _cached);
            if (cached is null || !ReferenceEquals(cached.Image, now))
            {
                cached = new CacheEntry(now, parse(configs.BrokerValue(now, key)!));
                Volatile.Write(ref _cached, cached);
            }

            return cached.Value;
        }
    }

    private sealed record CacheEntry(ConfigsImage Image, T Value);
}
