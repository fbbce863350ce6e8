using System.CommandLine;
using System.Text.RegularExpressions;
using KRaftSharp.Cli;
using KRaftSharp.Cli.KafkaCommands;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace KRaftSharp.Tests.Unit.Architecture;

/// <summary>Checks that the links, paths, names, keys, metrics and commands in the docs exist.</summary>
public sealed partial class DocsTests
{
    private const string UpgradePage = "docs/operate/upgrade.md";

    // Names that belong to other software, or that the user chooses.
    private static readonly string[] Foreign =
    [
        "AddSource", "PropertyGroup", "SendOffsetsToTransaction", "application.server", "server.properties",
        "storage.aws.credentials.provider.class", "config.properties.exclude",
        "config.providers.env.class", "listener.name.brokers.ssl.client.auth", "listener.name.quorum.ssl.client.auth",
        "InvalidPidMappingException", "application.id", "producer.override.bootstrap.servers",
        "schema.history.internal.kafka.bootstrap.servers", "signal.kafka.bootstrap.servers",
        "source.cluster.bootstrap.servers", "target.cluster.bootstrap.servers",
        "AddKafka", "FlushFileBuffers", "WaitFor", "WithDataVolume", "WithKafkaUI",
        "SqlException", "GetBaseException", "metadata.recovery.strategy", "WebApplicationFactory", "CreateClient",
        "storage.size", "backup.restore", "backup.resources", "jobs.resources", "rack.names", "check.enabled",
        "log.retention.hour", "external.loadBalancerSourceRanges", "external.type", "auth.secret",
        "MissingMethodException",
    ];

    // These pages name things that are foreign, forbidden or removed.
    private static readonly string[] PagesWithOtherNames =
        ["docs/develop/from-confluent-kafka.md", "docs/internals/writing.md", "CHANGELOG.md"];

    // The upgrade steps say what replaces these names. No other page may use them.
    private static readonly string[] Removed =
        ["ConsumerStreams", "ShareConsumerStreams", "ConfiguredRetryDelays", "Met", "DropAnswer", "AuthorityPem"];

    private static readonly string[] Files = [.. FilesIn(SourceTree.Root)];
    private static readonly HashSet<string> Names = FindNames();

    private static readonly MarkdownPage[] Pages =
    [
        .. Files.Where(file => Path.GetExtension(file) == ".md")
            .Select(file => MarkdownPage.Read(SourceTree.Root, file)),
    ];

    [Fact]
    public void Pages_EveryReference_Exists()
    {
        string missing = string.Join('\n', Pages.SelectMany(page => Missing(page).Select(it => $"{page.Name}: {it}")));
        Assert.True(missing.Length == 0, missing);
    }

    [Theory]
    [InlineData("[a](start/tour.md)", "tour", "tours")]
    [InlineData("[a](../README.md#limits)", "limits", "limit")]
    [InlineData("`src/Log/Storage`", "Storage", "Store")]
    [InlineData("`PartitionLog.LogEndOffset`", "End", "Tail")]
    [InlineData("`log.retention.ms=1`", "ms", "days")]
    [InlineData("```properties\nnode.id=1\n```", "id", "number")]
    [InlineData("`kafka_server_replicamanager_partitioncount`", "count", "total")]
    [InlineData("`kraftsharp topics list`", "list", "enumerate")]
    [InlineData("`kraftsharp kafka-topics --list`", "list", "enumerate")]
    [InlineData("```sh\nscripts/kraftsharp consume t --until-end\n```", "end", "dawn")]
    public void Missing_WrongReference_IsFound(string text, string right, string wrong)
    {
        Assert.Empty(Missing(new("docs/page.md", text)));
        Assert.Single(Missing(new("docs/page.md", text.Replace(right, wrong))));
    }

    [Fact]
    public void Missing_RemovedName_PassesOnlyInTheUpgradeSteps()
    {
        string text = string.Concat(Removed.Append("NoSuchType").Select(name => $"`{name}` "));

        Assert.Equal(["NoSuchType"], Missing(new(UpgradePage, text)));
        Assert.Equal([.. Removed, "NoSuchType"], Missing(new("docs/page.md", text)));
    }

    /// <summary>On macOS, zcat reads only .Z files, and the others are missing or take other options.</summary>
    [Fact]
    public void Commands_AlsoWorkOnMacOS() => Assert.Empty(
        from page in Pages
        from command in Matches(GnuCommand(), [.. page.CodeSpans, .. page.Lines("sh", "console")])
        select $"{page.Name}: {command}");

    [Fact]
    public void Readme_EveryPage_IsTwoLinksAway()
    {
        MarkdownPage readme = Pages.Single(page => page.Name == "README.md");
        string[] pages =
        [
            .. Pages.Select(page => page.Name)
                .Where(name => name.Split('/') is ["docs", not "decisions", _]),
        ];

        Assert.NotEmpty(pages);
        Assert.All(pages, name =>
        {
            string index = $"{name[..name.LastIndexOf('/')]}/README.md";
            Assert.Contains(index, readme.Links);
            Assert.Contains(Path.GetFileName(name), Pages.Single(page => page.Name == index).Links.Append("README.md"));
        });
    }

    [Theory]
    [InlineData("src")]
    [InlineData("tests")]
    [InlineData("packaging")]
    public void Index_LinksEveryDirectory(string folder)
    {
        MarkdownPage index = Pages.Single(page => page.Name == $"{folder}/README.md");

        Assert.Empty(Files.Select(file => file.Split('/')).Where(path => path.Length > 2 && path[0] == folder)
            .Select(path => path[1]).Except(index.Links.Select(link => link.Split('/')[0])));
    }

    [Fact]
    public void Speed_HasEveryFigureOfTheReadme()
    {
        string speed = Pages.Single(page => page.Name == "docs/reference/benchmarks.md").Text;
        string table = Pages.Single(page => page.Name == "README.md").Text.Split("<!--")[1];
        string[] figures =
        [
            .. table.Split('|', StringSplitOptions.TrimEntries).Where(cell => cell is [>= '0' and <= '9', ..])
                .Select(cell => cell.Split(' ')[0]),
        ];

        Assert.NotEmpty(figures);
        Assert.All(figures, figure => Assert.Contains($"| {figure} ", speed));
    }

    private static IEnumerable<string> Missing(MarkdownPage page)
    {
        string[] code = [.. page.CodeSpans, .. page.Lines("sh", "console", "properties")];
        return page.Links.Where(link => !link.Contains("://") && !LinkExists(page, link))
            .Concat(Matches(RepositoryPath(), code).Where(path => !Path.Exists(Path.Combine(SourceTree.Root, path))))
            .Concat(Matches(ToolCall(), code).Where(call => !ToolAccepts(call)))
            .Concat(PagesWithOtherNames.Contains(page.Name) || IsGenerated(page) ? [] : MissingNames(code))
            .Except(page.Name == UpgradePage ? Removed : []);
    }

    // Its names come from the running product, which joins some of them from parts.
    private static bool IsGenerated(MarkdownPage page) =>
        page.Text.StartsWith("<!-- Generated from the product.", StringComparison.Ordinal);

    private static IEnumerable<string> MissingNames(string[] code) =>
        Matches(TypeOrMember(), code).SelectMany(name => name.Split('.')).Concat(Matches(KeyOrMetric(), code))
            .Where(name => name[^1] == '*'
                ? !Names.Any(known => known.StartsWith(name[..^1], StringComparison.Ordinal))
                : !Names.Contains(name));

    private static bool LinkExists(MarkdownPage page, string link)
    {
        string[] parts = link.Split('#');
        string path = Path.Combine(SourceTree.Root, Path.GetDirectoryName(page.Name)!, parts[0]);
        return Path.Exists(path) && (parts.Length == 1
            || (parts[0].Length == 0 ? page : MarkdownPage.Read("", path)).Anchors.Contains(parts[1]));
    }

    /// <summary>Checks the subcommands and the names of the options. Values can be placeholders.</summary>
    private static bool ToolAccepts(string call)
    {
        string[] words = call.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        if (KafkaTools.Resolve("", words) is { } kafka)
        {
            return Record.Exception(() => KafkaTools.Create(kafka.Name).Parse(kafka.Arguments)) is null;
        }

        Command command = Tool.CreateRoot();
        List<Option> options = [.. command.Options];
        foreach (string word in words.TakeWhile(word => char.IsLower(word[0]) && command.Subcommands.Count > 0))
        {
            if (command.Subcommands.FirstOrDefault(it => it.Name == word || it.Aliases.Contains(word)) is not { } next)
            {
                return false;
            }

            command = next;
            options.AddRange(command.Options);
        }

        return words.Where(word => word.StartsWith("--", StringComparison.Ordinal)).Select(word => word.Split('=')[0])
            .All(word => options.Exists(option => option.Name == word || option.Aliases.Contains(word)));
    }

    /// <summary>Collects file names, identifiers, and the product's string literals, also joined to a prefix from the
    /// same file. Comments do not count.</summary>
    private static HashSet<string> FindNames()
    {
        HashSet<string> names = [.. Foreign, .. Files.SelectMany(file => file.Split('/').Concat(file.Split('/', '.')))];
        foreach (string file in SourceTree.CSharpFiles)
        {
            bool isProduct = file.StartsWith("src/", StringComparison.Ordinal);
            HashSet<string> texts = [];
            foreach (SyntaxToken token in SourceTree.Parse(file).DescendantTokens())
            {
                if (token.IsKind(SyntaxKind.IdentifierToken))
                {
                    names.Add(token.ValueText);
                }
                else if (isProduct
                    && token.Kind() is SyntaxKind.StringLiteralToken or SyntaxKind.InterpolatedStringTextToken)
                {
                    texts.Add(token.ValueText);
                }
            }

            names.UnionWith(texts.SelectMany(text => text.Split(' ', '=', ',', ':').Concat(text.Split('.'))));
            texts.RemoveWhere(text => text.Contains(' '));
            names.UnionWith(from head in texts where head is [.., '_' or '.'] from end in texts select head + end);
        }

        return names;
    }

    private static IEnumerable<string> FilesIn(string folder) => Directory.EnumerateFiles(folder)
        .Select(file => Portable.Slashes(Path.GetRelativePath(SourceTree.Root, file)))
        .Concat(Directory.EnumerateDirectories(folder)
            .Where(it => Path.GetFileName(it)
                is not (['.', ..] or "bin" or "obj" or "artifacts" or "data" or "node_modules"))
            .SelectMany(FilesIn));

    private static IEnumerable<string> Matches(Regex pattern, string[] texts) =>
        texts.SelectMany(text => pattern.Matches(text)).Select(match => match.Value);

    [GeneratedRegex(@"\b(zcat|sed -i|date -d|grep -P|stat -c|base64 -w|nproc|shuf|tac)\b")]
    private static partial Regex GnuCommand();

    [GeneratedRegex(@"(?<![\w/.-])(src|tests|scripts|docs|samples|benchmarks)/[\w./-]*\w")]
    private static partial Regex RepositoryPath();

    [GeneratedRegex(@"(?<=(^|[$|] |scripts/)kraftsharp )[^|#&;)]+")]
    private static partial Regex ToolCall();

    [GeneratedRegex(@"^[A-Z]+[a-z][A-Za-z0-9]*(\.[A-Z]\w*)*(?=$|[(<\[])")]
    private static partial Regex TypeOrMember();

    [GeneratedRegex(@"^(?!org\.|kafka-)([a-z]+(\.[a-z0-9]+)*\.([a-z0-9]+|\*)|(kafka|kraftsharp)_\w+\*?)(?=$|[={])")]
    private static partial Regex KeyOrMetric();
}
