using System.CommandLine;
using System.Text.Json.Serialization.Metadata;
using System.Text.RegularExpressions;
using KRaftSharp.Cli;
using KRaftSharp.Cli.KafkaCommands;
using KRaftSharp.Registry.Api;
using KRaftSharp.Server.Admin;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Admin.Live;
using KRaftSharp.Server.Admin.Services;
using KRaftSharp.Server.Admin.Usage;

namespace KRaftSharp.Tests.Unit.Reference;

/// <summary>Lists the names on which users' programs rely. A line has one name, such as a command. After a colon and a
/// space follow its parts, such as its options.</summary>
internal static partial class KeptNames
{
    // It is sent only for nodes of the last release.
    private const string NodesField = "validates_schemas";

    public static async Task<string[]> OfAsync(AdminServices services)
    {
        await using EventHub hub = new(services);
        using NodeHistory history = new(services);
        IEnumerable<string> lines =
        [
            .. Commands(Tool.CreateRoot(), "command kraftsharp"),
            .. KafkaTools.Names.Select(name => $"command {name}"),
            .. AdminRoutes.Of(services, hub, [], history).Where(route => !AdminRoutes.IsUnlisted(route)).Select(Route),
            .. Members.StaticFields<RegistryRoute[]>(typeof(RouteTable)).Single()
                .Select(route => $"registry {route.Method} /{route.Pattern}"),
            .. Metrics(MetricsPage.Write(services).Text),
            .. HealthCodesPage.Kinds().Select(same => $"health {same.Key}"),
            .. Settings(SettingsPage.Write().Text),
        ];
        return [.. lines.Distinct().Order(StringComparer.Ordinal)];
    }

    /// <summary>Returns the names and parts of the kept lines that the present lines lack.</summary>
    public static string[] Lost(IEnumerable<string> kept, IEnumerable<string> present) =>
        [.. kept.SelectMany(Split).Except(present.SelectMany(Split))];

    private static IEnumerable<string> Split(string line) => line.Split(": ") is [var name, var parts]
        ? [name, .. parts.Split(' ').Select(part => $"{name}: {part}")]
        : [line];

    private static string Line(string name, IEnumerable<string> parts) =>
        string.Join(' ', parts.Distinct().Order(StringComparer.Ordinal)) is { Length: > 0 } all
            ? $"{name}: {all}"
            : name;

    // An option of a parent counts for each command that takes it, so that it can move between them.
    private static IEnumerable<string> Commands(Command command, string path, params Option[] inherited)
    {
        Option[] options = [.. inherited, .. command.Options.Where(option => !option.Hidden)];
        return
        [
            Line(path, options.SelectMany(option => option.Aliases.Append(option.Name))),
            .. from child in command.Subcommands
               where !child.Hidden
               from name in child.Aliases.Append(child.Name)
               from line in Commands(child, $"{path} {name}", Array.FindAll(options, option => option.Recursive))
               select line,
        ];
    }

    private static string Route(AdminRoute route) => Line(
        $"route {route.Method} {PathParameter().Replace(route.Path, "*")}",
        [
            .. route.Query.Select(query => $"?{query.Name}"), .. Fields(route.Body, "body", []),
            .. Fields(route.Response, "", []).Where(field => !field.EndsWith(NodesField, StringComparison.Ordinal)),
        ]);

    /// <param name="outer">The types that contain this one. A type can contain itself.</param>
    private static IEnumerable<string> Fields(JsonTypeInfo? type, string path, Type[] outer)
    {
        if (type is null || outer.Contains(type.Type))
        {
            return [];
        }

        return type.ElementType is { } element
            ? Inside(element, path)
            : from property in type.Properties
              where property.Get is not null
              let name = $"{path}.{property.Name}"
              from field in Inside(property.PropertyType, name).Prepend(name)
              select field;

        IEnumerable<string> Inside(Type inner, string name) =>
            type.Options.TryGetTypeInfo(inner, out JsonTypeInfo? info) ? Fields(info, name, [.. outer, type.Type]) : [];
    }

    private static IEnumerable<string> Metrics(string page) =>
        from row in MetricRow().Matches(page)
        select Line($"metric {row.Groups["name"]}", row.Groups["label"].Captures.Select(label => label.Value));

    private static IEnumerable<string> Settings(string page) =>
        from section in page.Split("\n## ").Skip(1)
        let title = section[..section.IndexOf('\n')]
        let owner = title switch
        {
            "Topics" => "topic",
            "Groups" => "group",
            "Subscriptions to client metrics" => "subscription",
            _ => title.Contains(".NET", StringComparison.Ordinal) ? "client" : "node",
        }
        from name in SettingName().Matches(section)
        select $"setting of a {owner} {name.Value}";

    [GeneratedRegex(@"\{[^}]*\}")]
    private static partial Regex PathParameter();

    [GeneratedRegex(@"^\| `(?<name>[^`]+)` \|(.*<br>\w+ by (`(?<label>\w+)`(, )?)+)?", RegexOptions.Multiline)]
    private static partial Regex MetricRow();

    // A setting is an item of a list, is in the first column, or follows a property of the client's options.
    [GeneratedRegex(@"(?<=^(- |\| (`[^`]+`<br>)*|\| `[A-Z]\w*` \| )`)[a-z][^`]*", RegexOptions.Multiline)]
    private static partial Regex SettingName();
}
