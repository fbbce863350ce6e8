using System.Globalization;
using KRaftSharp.Broker.Subscription;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Tests.Unit.Broker.Config;

public sealed class DynamicValueTests
{
    private const string Key = "producer.id.expiration.ms";

    [Fact]
    public void Value_FollowsTheMetadata_OfThisBrokerBeforeThatOfAll()
    {
        ConfigsImage image = ConfigsImage.Empty;
        int parsed = 0;
        DynamicValue<long> value = new(
            () => image, new EffectiveConfigs(new Dictionary<string, string> { [Key] = "3" }, 7), Key,
            text =>
            {
                parsed++;
                return long.Parse(text, CultureInfo.InvariantCulture);
            });

        Assert.Equal((3, 3), (value.Value, value.Value));
        Assert.Equal(1, parsed);
        image = image.With(ConfigResource.DefaultBroker, Key, "2");
        Assert.Equal(2, value.Value);
        image = image.With(ConfigResource.Broker(7), Key, "1");
        Assert.Equal(1, value.Value);
        image = ConfigsImage.Empty;
        Assert.Equal(3, value.Value);
    }
}
