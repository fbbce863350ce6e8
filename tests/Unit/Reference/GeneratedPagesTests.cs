namespace KRaftSharp.Tests.Unit.Reference;

/// <summary>Keeps the generated pages of the manual equal to the product, and rewrites them on request.</summary>
public sealed class GeneratedPagesTests
{
    private const string Variable = "KRAFTSHARP_WRITE_DOCS";
    private const string Command = $"{Variable}=1 scripts/test.sh --filter {nameof(GeneratedPagesTests)}";

    [Fact]
    public async Task Pages_ComparedWithTheProduct_AreUpToDate()
    {
        await using IdleNode node = await IdleNode.StartAsync();
        (string Name, PageWriter Page)[] pages =
        [
            ("docs/reference/cli.md", CliPage.Write()),
            ("docs/reference/settings.md", SettingsPage.Write()),
            ("docs/reference/metrics.md", MetricsPage.Write(node.Services)),
            ("docs/reference/http-api.md", await HttpPage.WriteAsync(node.Services)),
            ("docs/troubleshoot/health-codes.md", HealthCodesPage.Write()),
        ];
        if (Environment.GetEnvironmentVariable(Variable) == "1")
        {
            Array.ForEach(pages, one => File.WriteAllText(Repository.PathOf(one.Name), one.Page.Text));
        }

        string[] stale =
        [
            .. from one in pages
               where MarkdownPage.Read(Repository.Root, one.Name).Text != one.Page.Text
               select one.Name,
        ];
        Assert.True(stale.Length == 0, $"Out of date: {string.Join(", ", stale)}. Run: {Command}");
    }

    [Theory]
    [InlineData("Set log.dirs (or --data).", "Set `log.dirs` (or `--data`).")]
    [InlineData("Run 'kraftsharp dump FILE', then wait.", "Run `kraftsharp dump FILE`, then wait.")]
    [InlineData("Waits for __schemas, as <name>", "Waits for `__schemas`, as `<name>`")]
    [InlineData("See docs/operate/scale.md.", "See [operate/scale.md](../operate/scale.md).")]
    public void Prose_TextOfTheProduct_HasNoAccidentalMarkup(string text, string expected) =>
        Assert.Equal(expected, PageWriter.Prose(text));
}
