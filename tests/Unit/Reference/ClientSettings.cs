using System.Text.RegularExpressions;
using System.Xml.Linq;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Configuration;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Producer;
using KRaftSharp.Client.Security;
using KRaftSharp.Client.Sharing;
using KRaftSharp.Tests.Unit.Architecture;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using static KRaftSharp.Tests.Unit.Reference.PageWriter;

namespace KRaftSharp.Tests.Unit.Reference;

/// <summary>Writes the settings of the .NET client from the summaries of its options, which begin with the name of
/// the setting and end with the default.</summary>
internal static partial class ClientSettings
{
    private static readonly (string Title, Type[] Types, IReadOnlyList<IgnoredClientKey> Ignored)[] Clients =
    [
        ("All .NET clients", [typeof(ClientOptions), typeof(TlsOptions), typeof(SaslOptions)],
            IgnoredClientKeys.Common),
        (".NET producer", [typeof(ProducerOptions)], IgnoredClientKeys.Producer),
        (".NET consumer", [typeof(ConsumerOptions)], IgnoredClientKeys.Consumer),
        (".NET share consumer", [typeof(ShareConsumerOptions)], IgnoredClientKeys.ShareConsumer),
        (".NET admin client", [typeof(AdminOptions)], IgnoredClientKeys.Admin),
    ];

    public static void Write(PageWriter page)
    {
        ILookup<string, XElement> summaries = XDocument
            .Load(Repository.BuildOf("src/Client", "KRaftSharp.Client.xml")).Descendants("summary")
            .ToLookup(summary => (string)summary.Parent!.Attribute("name")!);
        HashSet<string> described = [];
        foreach ((string title, Type[] types, IReadOnlyList<IgnoredClientKey> ignored) in Clients)
        {
            page.Section(
                title, $"In code, use {Codes(types.Select(type => type.Name))}. `FromProperties` and the CLI's "
                + "`--command-config` read the settings.");
            string[][] rows =
            [
                .. from type in types
                   from property in type.GetProperties().OrderBy(one => one.MetadataToken)
                   where property.DeclaringType == type
                   select RowOf(property.Name, summaries[$"P:{type.FullName}.{property.Name}"].Single()),
            ];
            page.Table(["property", "setting", "meaning"], rows);
            page.Table(
                ["setting with no effect", "reason"],
                ignored.GroupBy(key => key.Reason, key => Code(key.Key))
                    .Select(same => new[] { string.Join("<br>", same), Prose(Sentence(same.Key)) }));
            described.UnionWith(rows.Select(row => row[1].Trim('`')).Concat(ignored.Select(key => key.Key)));
        }

        page.Section("Further settings of the .NET clients", """
            The clients also read these settings, which have no property of their own. They have the meaning that
            Kafka or librdkafka gives them; see [the client](../develop/client.md).
            """);
        page.List(ReadNames().Except(described).Except(LibrdkafkaKeys.Aliases.Values).Order(StringComparer.Ordinal)
            .Select(Code));
        page.Add("They accept librdkafka's names too.");
        page.Table(
            ["librdkafka's name", "setting"],
            LibrdkafkaKeys.Aliases.OrderBy(alias => alias.Value, StringComparer.Ordinal)
                .Select(alias => new[] { Code(alias.Value), Code(alias.Key) }));
    }

    private static string[] RowOf(string property, XElement summary)
    {
        string text = string.Concat(summary.Nodes().Select(node => node is XElement element
            ? Code(element.Attribute("cref")?.Value.Split('(')[0].Split('.', ':')[^1] ?? element.Value)
            : ((XText)node).Value));
        Match parts = Summary().Match(
            string.Join(' ', text.Split([' ', '\n'], StringSplitOptions.RemoveEmptyEntries)));
        return [Code(property), parts.Groups["name"].Value, Sentence(parts.Groups["text"].Value)];
    }

    private static IEnumerable<string> ReadNames() =>
        from file in SourceTree.CSharpFiles
        where Reader().IsMatch(file)
        from literal in SourceTree.Nodes<LiteralExpressionSyntax>(file)
        where Name().IsMatch(literal.Token.ValueText)
        select literal.Token.ValueText;

    [GeneratedRegex(@"^((?<name>`[a-z.*]+`)[:.] ?|(?=(?<name>`[a-z]+\.[a-z.]+`)))?(?<text>.*)$")]
    private static partial Regex Summary();

    [GeneratedRegex(@"^src/Client/.*Properties\.cs$|^src/Protocol/Security/OAuth")]
    private static partial Regex Reader();

    [GeneratedRegex(@"^(?!java\.|org\.)[a-z]+(\.[a-z0-9]+)+$")]
    private static partial Regex Name();
}
