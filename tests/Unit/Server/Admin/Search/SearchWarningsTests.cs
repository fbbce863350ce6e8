using System.Text;
using KRaftSharp.Operations;
using KRaftSharp.Operations.Search.Matching;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Server.Admin.Budget;
using KRaftSharp.Server.Admin.Search;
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

    [Theory]
    [InlineData("42", null, "002a", 1, false)]
    [InlineData("42", null, "0000002a", 1, false)]
    [InlineData("42", null, "000000000000002a", 1, false)]
    [InlineData("1.5", null, "3ff8000000000000", 1, false)]
    [InlineData("43", null, "000000000000002a", 0, false)]
    [InlineData(@"\x00\x00\x00*", null, "0000002a", 1, false)]
    [InlineData("AAAAKg==", null, "0000002a", 1, false)]
    [InlineData("12594", null, "3132", 0, true)]
    [InlineData("12594", "short", "3132", 1, false)]
    [InlineData("12", "short", "3132", 0, false)]
    [InlineData("42", null, "082a10", 0, false)]
    [InlineData("42", null, "7b226964223a34327d", 0, true)]
    [InlineData("4", null, "7b226964223a34327d", 0, false)]
    [InlineData("7", "long", "0000000001000000", 0, false)]
    [InlineData("16777217", null, "4b800000", 0, false)]
    [InlineData("10000000", null, "10000000", 0, false)]
    [InlineData("MÃ¼ller", null, "4dc3bc6c6c6572", 0, false)]
    public void Key_InABinaryForm_IsAHitOrNamedOrAbsent(string given, string? name, string key, int hits, bool warns)
    {
        PlainFormat? format = PlainFormat.Find(name);
        RecordFilter filter = new("t") { Key = new(given, false, format), Decoder = new("t") { KeyFormat = format } };

        // The search has met keys before, so only the conditions decide whether it reads this batch.
        ScanResult result = ScanKey(filter, key, seen: Evidence.All);
        SearchWarnings warnings = new(filter, hasRange: false, isContinued: false);
        warnings.Add(result);

        Assert.Equal((hits, warns), (result.Hits.Count, warnings.Describe(isComplete: true).Any()));
    }

    [Theory]
    [InlineData("550e8400-e2", "uuid-bytes", "550e8400e29b41d4a716446655440000", true)]
    [InlineData("550e8400e2", "uuid-bytes", "550e8400e29b41d4a716446655440000", true)]
    [InlineData("550e8400e3", "uuid-bytes", "550e8400e29b41d4a716446655440000", false)]
    [InlineData("^42$", "int", "ffffffd6", false)]
    public void Text_InAShownKey_MayLeaveOutOnlyTheDashesOfAUuid(string text, string format, string key, bool isHit)
    {
        RecordFilter filter = new("t")
        {
            Patterns = [new(text, isRegex: text[0] == '^', false)],
            Decoder = new("t") { KeyFormat = PlainFormat.Find(format) },
        };

        Assert.Equal(isHit ? 1 : 0, ScanKey(filter, key, seen: 0).Hits.Count);
    }

    [Theory]
    [InlineData("{\"id\":1004}", "1004", "is {\"id\":1004}. It has 1004 in a field.")]
    [InlineData("12", "12594", "is 12. Its bytes are also the number 12594.")]
    public void Key_ThatIsOnlySimilar_IsShown(string stored, string given, string expected)
    {
        RecordFilter filter = new("t") { Key = new(given) };
        SearchWarnings warnings = new(filter, hasRange: false, isContinued: false);
        warnings.Add(ScanKey(filter, Convert.ToHexString(Encoding.UTF8.GetBytes(stored)), seen: 0));

        Assert.Contains($"The key at offset 0 of partition 0 {expected}", Assert.Single(warnings.Describe(true)));
    }

    [Fact]
    public void Batch_WithTheBytesOfANumberInsideAField_IsSkipped()
    {
        BinaryForms forms = new("42", isWhole: true);

        Assert.False(forms.MayOccurIn([6, 0, 0, 42, 16, 0]));
        Assert.True(forms.MayOccurIn([16, 8, 0, 0, 0, 42]));
    }

    [Fact]
    public void Condition_WithEmptyBrackets_NamesTheWildcard() =>
        Assert.Contains("[*]", Assert.Throws<FormatException>(() => JsonFilter.Parse("$.foods[].id = 1")).Message);

    [Theory]
    [InlineData("2027-01-02T10:00:00.000Z", "< '2027-01-02 12:00'", true, true)]
    [InlineData("2027-01-02T10:00:00.000Z", "= 2027-01-02T10:00:00", true, true)]
    [InlineData("2027-01-02T10:00:00.000Z", "= 2027-01-02T11:30+01:30", true, true)]
    [InlineData("2027-01-02T10:00:00.123456789Z", "> 2027-01-02T10:00:00.123456781Z", true, true)]
    [InlineData("10:00:00.000", "<= 10:00", true, true)]
    [InlineData("2027-01-02T10:00:00.000Z", "> 2027-01-02", true, true)]
    [InlineData("2027-01-02T10:00:00.000Z", "> 2027-01-03", false, true)]
    [InlineData("2027-01-02T10:00:00.000Z", "<= 2027-01-01", false, true)]
    [InlineData("2027-01-02T10:00:00.000Z", "= 2027-01-02", false, false)]
    [InlineData("2027-02-30", "= 2027-02-28", false, true)]
    public void Time_IsComparedAsATime_OrNamed(string value, string condition, bool isMatch, bool isComparable)
    {
        (long seen, byte[] json) = (0, Encoding.UTF8.GetBytes($"[\"{value}\"]"));

        Assert.Equal(isMatch, new JsonCondition($"$[0] {condition}").IsMatch(json, ref seen));
        Assert.Equal(isComparable, Evidence.Has(seen, Evidence.Comparable(0)));
    }

    [Fact]
    public void Key_OnRecordsWithoutKeys_IsNamed() => Assert.Equal(
        ["No searched record has a key."], Scan(new("t") { Key = new("x") }, Values).Describe(true));

    [Theory]
    [InlineData("\0\0\0\0\u0007payload", 1)]
    [InlineData("\0\0\0\0\u0007abc", 1)]
    [InlineData("\0\0\0\0\0abc", 0)]
    [InlineData("\0\0\0\0\0zeros", 0)]
    public void Text_InAValueWithAnUnknownSchemaId_IsNamedAsNotDecoded(string value, int warnings) => Assert.Equal(
        warnings,
        Scan(new("t") { Patterns = [new("42", false, false)] }, [value]).Describe(true)
            .Count(one => one.Contains("only as bytes, as at offset 0", StringComparison.Ordinal)));

    [Fact]
    public void Text_WithoutARegistry_NamesTheFirstRecordWithASchemaIdWhereverItIs()
    {
        using ScanThreadState thread = new(new CpuShare(100, () => 0, TimeProvider.System));
        Random random = new(1);
        for (int run = 0; run < 500; run++)
        {
            bool byKey = run % 2 == 0;
            int special = random.Next(12), place = random.Next(5);
            byte[] framed = [0, 0, (byte)random.Next(2), 0, 7, .. new byte[random.Next(5)]];
            List<byte> log = [];
            for (int first = 0; first < 12; first += 3)
            {
                using RecordBatchBuilder builder = new(new RecordBatchOptions { BaseOffset = first });
                for (int offset = first; offset < first + 3; offset++)
                {
                    int at = offset == special ? place : -1;
                    RecordHeader[] headers = at switch
                    {
                        2 => [new("__key_schema_id", framed.AsMemory(..5))],
                        3 => [new("trace", Text()), new("__value_schema_id", framed.AsMemory(..5))],
                        _ => [.. Enumerable.Range(0, random.Next(2)).Select(_ => new RecordHeader("trace", Text()))],
                    };
                    builder.Append(
                        random.NextInt64(1L << random.Next(45)), at == 0 ? framed : Text(), at == 1 ? framed : Text(),
                        headers);
                }

                log.AddRange(builder.Build().ToArray());
            }

            RecordFilter filter =
                byKey ? new("t") { Key = new("42") } : new("t") { Patterns = [new("a needle", false, false)] };
            PartitionScan scan = new(new(filter, run % 3 == 0, true), new(0, 0, 12, 9, 9999, true), 0, 12);
            scan.Scan([.. log], (_, _) => false, thread);

            bool isNamed = place is 0 or 2 || (place is 1 or 3 && !byKey);
            Assert.Equal(isNamed ? special : null, scan.Result.UndecodedOffset);
        }

        // The lengths have one, two or three bytes.
        byte[] Text() => Encoding.UTF8.GetBytes(new string('x', random.Next(1 << random.Next(16))));
    }

    [Fact]
    public void Undecoded_WhileTheScanGoesOn_IsNamedAtOnceAndNoWarningChanges()
    {
        SearchWarnings warnings = new(new("t"), hasRange: false, isContinued: true);
        warnings.Add(new ScanResult(1) { UndecodedOffset = 5, IsRegistryDown = true });
        string first = Assert.Single(warnings.Describe(isComplete: false, isScanning: true));
        foreach (int partition in Enumerable.Range(0, 6))
        {
            warnings.Add(new ScanResult(partition) { UndecodedOffset = 9, IsRegistryDown = true });
        }

        Assert.Contains("as at offset 5 of partition 1. The schema registry's topic", first);
        Assert.Equal([first], warnings.Describe(isComplete: false, isScanning: true));
        Assert.Contains(
            "offset 9 of partition 3, and in partition 4, 5.",
            Assert.Single(warnings.Describe(isComplete: true).Except([first])));
    }

    private static RecordFilter Where(string text) => new("t") { Fields = [JsonFilter.Parse(text)] };

    private static ScanResult ScanKey(RecordFilter filter, string hex, long seen)
    {
        using ScanThreadState thread = new(new CpuShare(100, () => 0, TimeProvider.System));
        using RecordBatchBuilder builder = new(new RecordBatchOptions());
        builder.Append(1, Convert.FromHexString(hex), "v"u8.ToArray());
        PartitionScan scan = new(new(filter, false, true) { Seen = seen }, new(0, 0, 1, 9, 9999, true), 0, 1);
        scan.Scan(builder.Build().ToArray(), (_, _) => false, thread);
        return scan.Result;
    }

    /// <summary>Scans each value in a partition and a round of its own.</summary>
    private static SearchWarnings Scan(RecordFilter filter, string[] values)
    {
        using ScanThreadState thread = new(new CpuShare(100, () => 0, TimeProvider.System));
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
