using KRaftSharp.Broker.Config;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Tests.Unit.Architecture;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace KRaftSharp.Tests.Unit.Broker.Config;

/// <summary>Every key of the tables is read by code, named at the start as without effect, or refused.</summary>
public sealed class KeyEffectTests
{
    private const string KafkaClass = "org.apache.kafka.common.security.authenticator.DefaultLogin";

    // These files declare, validate, list or set keys, which is no effect.
    private static readonly string[] NotReaders =
    [
        "ConfigTable.cs", "ConfigRules.cs", "/ConfigChecks.cs", "/GroupConfigs.cs", "/OwnConfigs.cs", "/IgnoredKeys.cs",
        "/UnsupportedFeatures.cs", "/ConfigWarnings.cs", "/ServerDefaults.cs", "/BrokerConfigs.cs",
        "/AssignorNames.cs", "/BitnamiLeftovers.cs", "/BitnamiQuorum.cs", "/BitnamiTls.cs",
    ];

    private static readonly string[] Readers =
    [
        "src/Broker/", "src/Server/", "src/Quorum/", "src/Mirror/", "src/Tiering/", "src/Operations/", "src/Backup/",
        "src/Protocol/Properties/", "src/Protocol/Security/",
    ];

    private static readonly string[] Protective =
        ["authorizer", "policy.class", "quota.callback", "principal.builder", "storage.system.enable"];

    private static readonly ConfigKey[] Keys = [.. BrokerConfigs.All.All, .. OwnConfigs.All.All];

    [Fact]
    [Trait("Category", "Slow")]
    public void EveryKey_NotReadByCode_IsNamedOrRefused() => Assert.Empty(SilentKeys(ReadKeys()));

    [Fact]
    public void EveryKey_ReadByCode_IsNotListedInIgnoredKeys()
    {
        NodeConfig config = TestConfigs.Parse();
        Assert.All(ReadKeys(), key => Assert.Null(IgnoredKeys.ReasonFor(config, key)));
    }

    [Fact]
    public void EveryKey_ThatProtectsAndIsNotRead_IsRefused()
    {
        HashSet<string> read = ReadKeys();
        Assert.All(
            Keys.Where(key => Protective.Any(key.Name.Contains) && !read.Contains(key.Name)),
            key => Assert.True(IsRefused(key), key.Name));
    }

    [Theory]
    [InlineData("initial.broker.registration.timeout.ms", "initial.broker.registration.timeout.ms")]
    [InlineData("config.providers", "config.providers")]
    [InlineData("log.cleaner.backoff.ms", "log.cleaner.backoff.ms")]
    [InlineData("transaction.state.log.min.isr", "transaction.state.log.min.isr")]
    [InlineData("preallocate", "log.preallocate")]
    [Trait("Category", "Slow")]
    public void SilentKeys_ReaderRemoved_FindsTheKey(string removed, string expected) =>
        Assert.Contains(expected, SilentKeys(ReadKeys(removed)));

    [Theory]
    [InlineData($"{TestConfigs.BrokerOnly}~auto.leader.rebalance.enable=false", true)]
    [InlineData($"{TestConfigs.BrokerOnly}~auto.leader.rebalance.enable=TRUE", false)]
    [InlineData("auto.leader.rebalance.enable=false", false)]
    public void KeyOfControllers_ChangedOnABrokerOnly_IsNamed(string changes, bool isNamed) => Assert.Equal(
        isNamed, ConfigWarnings.Of(TestConfigs.Parse(changes)).Any(line => line.Contains("files of the controllers")));

    private static List<string> SilentKeys(HashSet<string> read) =>
        [.. Keys.Where(key => !read.Contains(key.Name) && !IsRefused(key) && !IsNamed(key)).Select(key => key.Name)];

    private static bool IsRefused(ConfigKey key) =>
        TestConfigs.Error($"{key.Name}={(key.Type == ConfigType.Boolean ? "true" : "org.apache.kafka.X")}")
            ?.StartsWith($"Unsupported configuration. {key.Name}=", StringComparison.Ordinal) == true;

    private static bool IsNamed(ConfigKey key) =>
        new[] { key.Default, "1", "", KafkaClass, "CONTROLLER" }.Select(value => $"{key.Name}={value}")
            .FirstOrDefault(change => TestConfigs.Error(change) is null) is { } valid
        && ConfigWarnings.Of(TestConfigs.Parse(valid)).Any(line => line.Contains($" {key.Name} has no effect"));

    /// <summary>Finds the keys that code reads directly, or through a topic config or a group config.</summary>
    private static HashSet<string> ReadKeys(string? removed = null)
    {
        HashSet<string> read =
        [
            .. SourceTree.CSharpFiles.Where(file => Readers.Any(file.StartsWith) && !NotReaders.Any(file.EndsWith))
                .SelectMany(NamesIn).Where(name => name != removed),
        ];
        foreach (ConfigKey key in TopicConfigs.All.All.Concat(GroupConfigs.All.All).Where(it => read.Contains(it.Name)))
        {
            read.UnionWith(key.Synonyms.Select(synonym => synonym.Name));
            GroupConfigs.Clamp(key.Name, "1", bound =>
            {
                read.Add(bound);
                return "1";
            });
        }

        read.IntersectWith(Keys.Select(key => key.Name));
        return read;
    }

    // The string literals of a file, and the constants of OwnConfigs that it uses. So a key must be written whole.
    private static HashSet<string> NamesIn(string file)
    {
        HashSet<string> names = [];
        foreach (SyntaxToken token in SourceTree.Parse(file).DescendantTokens())
        {
            if (token.IsKind(SyntaxKind.StringLiteralToken))
            {
                names.Add(token.ValueText);
            }
            else if (token.Text == nameof(OwnConfigs)
                && typeof(OwnConfigs).GetField(token.GetNextToken().GetNextToken().Text)?.GetValue(null) is string own)
            {
                names.Add(own);
            }
        }

        return names;
    }
}
