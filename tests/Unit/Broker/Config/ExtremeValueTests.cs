using System.Globalization;
using KRaftSharp.Broker.Config;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Metadata;
using Microsoft.Extensions.Logging.Abstractions;

namespace KRaftSharp.Tests.Unit.Broker.Config;

/// <summary>Runs a <see cref="ShortLife"/> with the smallest and with the largest value of each numeric setting. No
/// node may crash or spin, and nothing may be deleted early. A node may refuse to start with a message, and a smallest
/// value may forbid work, as a limit of 0 does.</summary>
[Trait("Category", "Slow")]
[Trait("Category", "Long")]
public sealed class ExtremeValueTests
{
    /// <summary>The settings whose smallest value asks for an early deletion.</summary>
    private static readonly string[] Deleting = ["delete.retention.ms", "log.cleaner.delete.retention.ms"];

    /// <summary>The settings whose largest value asks for more than three brokers can give.</summary>
    private static readonly string[] Forbidding =
    [
        "offsets.topic.num.partitions", "offsets.topic.replication.factor", "transaction.state.log.num.partitions",
        "transaction.state.log.replication.factor",
    ];

    private static readonly Lazy<long> UsualTimers = new(() =>
    {
        ManualCluster cluster = Start([]);
        new ShortLife(cluster).Run(ConfigResourceType.Broker, "", "");
        return cluster.FiredTimers;
    });

    public static TheoryData<ConfigResourceType, string, string> Smallest => Cases(isLargest: false);

    public static TheoryData<ConfigResourceType, string, string> Largest => Cases(isLargest: true);

    [Theory]
    [MemberData(nameof(Smallest))]
    public void Life_WithTheSmallestValue_LosesOnlyWhatItAsksFor(ConfigResourceType type, string key, string value)
    {
        try
        {
            ShortLife life = new(Start(type == ConfigResourceType.Broker ? [$"{key}={value}"] : []));
            life.Run(type, key, value);

            Assert.Equal(Deleting.Contains(key), life.Lost.Count > 0);
        }
        catch (NodeConfigException error)
        {
            Assert.Contains(key, error.Message, StringComparison.Ordinal);
        }
        catch (Exception error) when (error is ShortLife.RefusedException || error.Message == ManualCluster.GaveUp)
        {
            Assert.DoesNotContain(key, Deleting);
        }
    }

    [Theory]
    [MemberData(nameof(Largest))]
    public void Life_WithTheLargestValue_RunsAndLosesNothing(ConfigResourceType type, string key, string value)
    {
        try
        {
            ManualCluster cluster = Start(type == ConfigResourceType.Broker ? [$"{key}={value}"] : []);
            ShortLife life = new(cluster);
            life.Run(type, key, value);

            Assert.Empty(life.Lost);
            Assert.InRange(cluster.FiredTimers, 1, 3 * UsualTimers.Value);
        }
        catch (NodeConfigException error)
        {
            Assert.Contains(key, error.Message, StringComparison.Ordinal);
        }
        catch (ShortLife.RefusedException error)
        {
            Assert.True(
                Forbidding.Contains(key) || error.Message == "IncrementalAlterConfigs: InvalidConfig", error.Message);
        }
    }

    private static ManualCluster Start(string[] configs) =>
        new(NullLoggerFactory.Instance, [.. ShortLife.QuickTasks, .. configs], hasStrictTimers: true);

    private static TheoryData<ConfigResourceType, string, string> Cases(bool isLargest)
    {
        (ConfigResourceType Type, IEnumerable<ConfigKey> Keys)[] tables =
        [
            (ConfigResourceType.Broker, BrokerConfigs.All.All.Concat(OwnConfigTable.Keys)
                .Where(key => IgnoredKeys.Find(key.Name) is null && key.Name is not ("node.id" or "broker.id"))),
            (ConfigResourceType.Topic, TopicConfigs.All.All),
            (ConfigResourceType.Group, GroupConfigs.All.All),
        ];
        return
        [
            .. from table in tables
               from key in table.Keys.DistinctBy(key => key.Name)
               let value = ExtremeOf(key, isLargest)
               where value is not null
               select (table.Type, key.Name, value),
        ];
    }

    /// <summary>Returns the first value from one end of the type that the setting takes, or null if it is no number.
    /// </summary>
    private static string? ExtremeOf(ConfigKey key, bool isLargest)
    {
        if (key.Type is not (ConfigType.Short or ConfigType.Int or ConfigType.Long or ConfigType.Double))
        {
            return null;
        }

        double?[] bounds = key.Validator switch
        {
            ConfigValidator.Range range => [range.Min, range.Max],
            ConfigValidator.RangeOr range => [range.Min, range.Max, range.Special],
            _ => [],
        };
        decimal[] candidates =
        [
            long.MinValue, int.MinValue, short.MinValue, -1, 0, 1, short.MaxValue, int.MaxValue, long.MaxValue,
            .. bounds.OfType<double>().Where(bound => Math.Abs(bound) < long.MaxValue).Select(bound => (decimal)bound),
        ];
        return (isLargest ? candidates.OrderDescending() : candidates.Order())
            .Select(number => number.ToString(CultureInfo.InvariantCulture)).First(text => key.Check(text) is null);
    }
}
