namespace KRaftSharp.Tests.Unit.Reference;

/// <summary>Keeps a release from dropping a name that docs/reference/stability.md promises. A new name is free to
/// change until a release adds it to the list.</summary>
public sealed class KeptNamesTests
{
    private const string ListFile = "tests/Unit/Reference/kept-names.txt";
    private const string Variable = "KRAFTSHARP_WRITE_KEPT";

    [Fact]
    public async Task Product_EachNameOfTheList_StillHasIt()
    {
        await using IdleNode node = await IdleNode.StartAsync();
        string[] present = await KeptNames.OfAsync(node.Services);
        if (Environment.GetEnvironmentVariable(Variable) == "1")
        {
            File.WriteAllText(Repository.PathOf(ListFile), string.Concat(present.Select(line => $"{line}\n")));
        }

        string[] lost = KeptNames.Lost(File.ReadLines(Repository.PathOf(ListFile)), present);

        Assert.True(
            lost.Length == 0,
            $"Users' programs rely on these names, so restore them. Only a release renews {ListFile}, with "
            + $"{Variable}=1 scripts/test.sh --filter {nameof(KeptNamesTests)}\n{string.Join('\n', lost)}");
    }

    [Theory]
    [InlineData("command kraftsharp topics create: --partitions -p --bootstrap-server")]
    [InlineData("command kafka-topics")]
    [InlineData("route GET /v1/health: .status .reasons.code")]
    [InlineData("route POST /v3/clusters/*/topics: body.topic_name")]
    [InlineData("route GET /v1/topics/*/search: ?limit")]
    [InlineData("registry GET /subjects")]
    [InlineData("metric kraftsharp_health_findings: code severity")]
    [InlineData("health leaderless")]
    [InlineData("setting of a topic retention.ms")]
    [InlineData("setting of a node log.dirs")]
    [InlineData("setting of a client linger.ms")]
    public void List_EachKindOfName_IsInIt(string line) =>
        Assert.Empty(KeptNames.Lost([line], File.ReadLines(Repository.PathOf(ListFile))));

    [Theory]
    [InlineData("command a: --b --c --d", "")]
    [InlineData("command a: --b", "command a: --c")]
    [InlineData("command e: --b --c", "command a|command a: --b|command a: --c")]
    public void Lost_AfterAChange_HasOnlyWhatIsGone(string present, string lost) =>
        Assert.Equal(lost, string.Join('|', KeptNames.Lost(["command a: --b --c"], [present])));
}
