using System.Text;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Server.Admin.Budget;
using KRaftSharp.Server.Admin.Search;
using KRaftSharp.Server.Admin.Search.Matching;
using KRaftSharp.Server.Admin.Search.Scanning;

namespace KRaftSharp.Tests.Unit.Server.Admin.Search;

public sealed class SearchWarningsTests
{
    private static readonly string[] Values =
    [
        """{"from":"SEA","miles":1200,"code":"900","late":false,"tags":["a"],"via":null}""", "",
        """{"from":"SFO","miles":300,"r\u0061re":1,"via":"A,B"}""",
    ];

    [Theory]
    [InlineData("$.from = SEA or SFO", "has the field $.SFO. A word alone")]
    [InlineData("$.miles < 0 and $.form = SEA", "has the field $.form.")]
    [InlineData("$.miles > 1,000", "literal text")]
    [InlineData("$.code > 1,000", "literal text")]
    [InlineData("$.from ~ SEA|SFO", "literal text")]
    [InlineData("$.from != $.via", "literal text")]
    [InlineData("$.from > 15.03.2026", "a date like 2026-03-15")]
    [InlineData("$.miles != '300'", "a string in $.miles")]
    [InlineData("$.late = 0", "a number in $.late")]
    [InlineData("$.from = true", "a boolean in $.from")]
    [InlineData("$.tags ~ a", "a string or number in $.tags")]
    public void Condition_WithoutEffect_IsNamed(string where, string expected) =>
        Assert.Contains(expected, Assert.Single(Scan(Where(where), Values).Describe(true)));

    [Theory]
    [InlineData("$.from = ORD or $.late = true or $.miles = null or $.code > 1000 or $.tags[*] = b")]
    [InlineData("$.miles > 0 or $.rare = 2")]
    [InlineData("$.miles < 0 and (rare or $.via = A,B or $.via = 'C,D')")]
    public void Condition_ThatSomeRecordCanAnswer_IsNotNamed(string where) =>
        Assert.Empty(Scan(Where(where), Values).Describe(true));

    [Theory]
    [InlineData("plain")]
    [InlineData("{\"a\":")]
    public void Value_ThatIsNoJson_IsNamed(string value) => Assert.Contains(
        "offset 0 of partition 3", Assert.Single(Scan(Where("miles"), [.. Values, value]).Describe(true)));

    [Fact]
    public void Key_OnRecordsWithoutKeys_IsNamed() => Assert.Equal(
        ["No searched record has a key."], Scan(new("t") { Key = new("x") }, Values).Describe(true));

    [Theory]
    [InlineData("\0\0\0\0\u0007payload", 1)]
    [InlineData("\0\0\u0001abcde", 0)]
    [InlineData("\0\0\0\0\0zeros", 0)]
    public void Text_InAValueWithAnUnknownSchemaId_IsNamedAsNotDecoded(string value, int warnings) => Assert.Equal(
        warnings,
        Scan(new("t") { Patterns = [new("42", false, false)] }, [value]).Describe(true)
            .Count(one => one.Contains("only as bytes, as at offset 0", StringComparison.Ordinal)));

    [Fact]
    public void Field_WithALeaderOfAnOlderRelease_IsNotCalledMissing()
    {
        SearchWarnings warnings = Scan(Where("other"), Values);
        warnings.Add(new ScanResult(9));
        Assert.Empty(warnings.Describe(true));
    }

    private static RecordFilter Where(string text) => new("t") { Fields = [JsonFilter.Parse(text)] };

    /// <summary>Scans each value in a partition and a round of its own.</summary>
    private static SearchWarnings Scan(RecordFilter filter, string[] values)
    {
        using ScanThread thread = new(new CpuShare(100, () => 0, TimeProvider.System));
        SearchWarnings warnings = new(filter, hasRange: true, isContinued: false);
        foreach ((int partition, string value) in values.Index())
        {
            using RecordBatchBuilder builder = new(new RecordBatchOptions());
            builder.Append(1, null, Encoding.UTF8.GetBytes(value));
            PartitionScan scan = new(
                new(filter, false, true) { Seen = warnings.Seen }, new(partition, 0, 1, 9, 9999, true), 0, 1);
            scan.Scan(builder.Build().ToArray(), (_, _) => false, thread);
            warnings.Add(scan.Result);
        }

        return warnings;
    }
}
