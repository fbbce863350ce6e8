using KRaftSharp.Broker.Config;
using KRaftSharp.Operations;
using KRaftSharp.Quorum.Configs;
using static KRaftSharp.Tests.Unit.Reference.PageWriter;

namespace KRaftSharp.Tests.Unit.Reference;

/// <summary>Writes the page of all settings from the product's tables.</summary>
internal static class SettingsPage
{
    // A longer default, such as a class name, would squeeze the other columns.
    private const int MaxDefaultLength = 24;

    private static readonly (string Key, string Reason)[] Refused =
        Members.StaticFields<(string, string)[]>(typeof(UnsupportedFeatures)).Single();

    private static readonly (string Title, string Pattern)[] Subjects =
    [
        ("KRaftSharp's own settings", @"^kraftsharp\."),
        ("Schema registry", @"^schema\.registry\."),
        ("TLS", @"^ssl\."),
        ("SASL and delegation tokens", @"^(sasl|delegation)\."),
        ("Authorization", @"^(authorizer|principal|super|allow)\."),
        ("Tiered storage", @"^(remote|rlmm|log\.local|log\.remote)\."),
        ("Quotas and throttles", @"quota|throttled|\.io\.max\.bytes\.per\.second$"),
        ("Listeners and connections", @"listener|^(socket|connections?|queued|max\.connections?)(\.|$)"),
        ("Node and quorum", @"^(node|process|broker|controller|controlled|metadata|internal\.metadata)\."),
        ("Logs and retention", @"^(log|compression|message|cordoned)\."),
        ("Replication", @"^(replica|leader|follower|unclean|min\.insync|auto\.leader)\.|replication|fetchers"),
        ("Share groups", @"^(group\.)?share\."),
        ("Consumer groups and streams groups", @"^(group|offsets?)\."),
        ("Transactions and producers", @"^(transaction|transactional|producer|add\.partitions)\."),
        ("Other settings of a node", ""),
    ];

    public static PageWriter Write()
    {
        PageWriter page = new("Settings", """
            Every setting of a node, a topic, a group and the .NET client. [Configuration](configuration.md) says where
            to write them, and which source wins.

            A setting of a node needs a restart, unless it is marked as dynamic. `kraftsharp configs alter` changes a
            dynamic one while the node runs: for one broker, or for all. A setting with **no effect** is accepted, so
            that a file from Kafka works, and the node warns of it.
            """);
        ConfigKey[] ofCatalog = [.. CatalogConfigs.All.All.Select(
            key => key with { Name = TieringKeys.CatalogPrefix(new Dictionary<string, string>()) + key.Name })];
        IEnumerable<ConfigKey> ofNode = BrokerConfigs.All.All.Union(BrokerConfigs.Dynamic.All)
            .Concat(OwnConfigs.All.All).Concat(ofCatalog).OrderBy(key => key.Name, StringComparer.Ordinal);
        Section("Topics", TopicConfigs.All, "Set them with `kraftsharp topics alter`, at any time.");
        Section("Groups", GroupConfigs.All, "Set them for one group with `kraftsharp configs alter`, at any time.");
        Section("Subscriptions to client metrics", ClientMetricsConfigs.All,
            "Set them with `kraftsharp configs alter`, at any time (KIP-714).");
        foreach (IGrouping<string, ConfigKey> subject in BySubject(ofNode, key => key.Name, Subjects))
        {
            page.Section(subject.Key);
            Table(page, subject, key => [key.Name], ChangeOf);
        }

        ClientSettings.Write(page);

        string[] listed = [.. Members.StaticFields<ConfigTable>(typeof(ConfigTable).Assembly.GetTypes())
            .SelectMany(table => table.All).Select(key => key.Name)];
        string text = page.Text;
        Assert.All(listed, name => Assert.True(text.Contains($"{name}` |"), $"Add the table of {name} to this page"));
        return page;

        void Section(string title, ConfigTable table, string introduction)
        {
            page.Section(title, introduction);
            Table(page, table.All, key => [.. key.Synonyms.Select(one => one.Name)], key => key.Synonyms.Count > 0
                ? $"Overrides the broker's {Code(key.Synonyms[0].Name)}."
                : "");
        }
    }

    /// <param name="ofNode">Returns the settings of the node that do the same.</param>
    private static void Table(
        PageWriter page, IEnumerable<ConfigKey> keys, Func<ConfigKey, string[]> ofNode, Func<ConfigKey, string> note) =>
        page.Table(
            ["setting", "default", "meaning"],
            from key in keys
            let isLong = key.Default?.Length > MaxDefaultLength
            let ignored = ofNode(key).Select(IgnoredKeys.Find).FirstOrDefault(reason => reason is not null)
            let refused = Array.Find(Refused, row => row.Key == key.Name).Reason
            let meaning = ignored is not null ? $"**No effect:** {Prose(ignored)}."
                : refused is not null ? $"{Prose(key.Doc)} **Other values stop the start:** {Prose(refused)}."
                : Prose(key.Doc)
            let facts = new[]
            {
                ValuesOf(key), isLong ? $"Default: {Codes(key.Default!.Split(','))}." : "",
                ignored is null ? note(key) : "",
            }
            select new[]
            {
                Code(key.Name), isLong ? "see text" : DefaultOf(key),
                $"{meaning}<br>{string.Join(' ', facts.Where(fact => fact.Length > 0))}",
            });

    private static string DefaultOf(ConfigKey key) => (key.Default, ConfigUnits.InWords(key.Name, key.Default)) switch
    {
        (null, _) => "none",
        ("", _) => "empty",
        var (text, words) when words is null || words.StartsWith($"{text} ", StringComparison.Ordinal) => Code(text),
        var (text, words) => $"{Code(text)} ({words})",
    };

    private static string ValuesOf(ConfigKey key) => key.Type + key.Validator switch
    {
        null or ConfigValidator.UniqueList { Values: [], MayBeEmpty: true } => "",
        ConfigValidator.Range { Min: { } min, Max: { } max } => FormattableString.Invariant($", {min} to {max}"),
        ConfigValidator.Range { Min: { } min } => FormattableString.Invariant($", at least {min}"),
        ConfigValidator.RangeOr one => FormattableString.Invariant($", {one.Min} to {one.Max}, or {one.Special}"),
        ConfigValidator.OneOf one => $": {Codes(one.Values)}",
        ConfigValidator.OneOfIgnoringCase one => $": {Codes(one.Values)}",
        ConfigValidator.NonEmptyString or ConfigValidator.UniqueList { Values: [] } => ", not empty",
        ConfigValidator.UniqueList list => $" of {Codes(list.Values)}",
        var other => $": {Code(other.Describe())}",
    } + ".";

    private static string ChangeOf(ConfigKey key) => key.UpdateMode switch
    {
        _ when key.UpdateMode == UpdateMode.ReadOnly || IgnoredKeys.IsReadAtStartOnly(key.Name) => "",
        _ when BalanceConfigs.IsOwnKey(key.Name) => "**Only dynamic**, for all brokers.",
        _ when !BrokerConfigs.All.TryGet(key.Name, out _) => "**Only dynamic**.",
        UpdateMode.PerBroker => "**Dynamic**, for one broker.",
        _ => "**Dynamic**.",
    };
}
