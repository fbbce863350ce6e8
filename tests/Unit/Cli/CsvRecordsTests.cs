using System.Text;
using KRaftSharp.Cli.Input;
using KRaftSharp.Cli.Records.Produce;
using KRaftSharp.Client.Producer;

namespace KRaftSharp.Tests.Unit.Cli;

public sealed class CsvRecordsTests
{
    private readonly List<string> _warnings = [];

    [Theory]
    [InlineData("id,n\n007,'1,50'", 0)]
    [InlineData("id;n\n007;1,50", 0)]
    [InlineData("'id'\t'n'\n'007'\t'1,50'", 0)]
    [InlineData("sep=|\n id | n \n007 | 1,50", 0)]
    [InlineData(";;\n;id;n;\n\n;007;1,50;;\n;;", 0)]
    [InlineData("Orders, May;\n\nid;n\n007;1,50\nid;n", 2)]
    public void Rows_AsSpreadsheetsSaveThem_GiveTheSameRecord(string text, int warnings)
    {
        Assert.Equal("007 {'id':'007','n':'1,50'}", Read(text, new("ID")));
        Assert.Equal(warnings, _warnings.Count);
    }

    [Theory]
    [InlineData("id,n\n1,'a\n''b'''", @"1 {'id':'1','n':'a\n\'b\''}")]
    [InlineData("id,n\n1,a 'b'", @"1 {'id':'1','n':'a \'b\''}")]
    [InlineData("id,n\n1,5' pipe\n2,6' pipe", @"1 {'id':'1','n':'5\' pipe'}2 {'id':'2','n':'6\' pipe'}")]
    [InlineData("id,n\n1,'Tea' for two", @"1 {'id':'1','n':'\'Tea\' for two'}")]
    [InlineData("id,n\n, a ", "null {'id':'','n':' a '}")]
    [InlineData("id,n;m,o\n1,2,3\n4,5;6,7", "1 {'id':'1','n;m':'2','o':'3'}4 {'id':'4','n;m':'5;6','o':'7'}")]
    [InlineData("Orders\nid\n1", "1 {'id':'1'}")]
    [InlineData("id\n'a,b'", "a,b {'id':'a,b'}")]
    public void Cells_KeepTheirText(string text, string expected) =>
        Assert.Equal(expected, Read(text, new("id", AllowsMissingKey: true)));

    [Theory]
    [InlineData("'','n'\n'1','a'", "{'column1':'1','n':'a'}", 1)]
    [InlineData("n, m;;o\n1,5;2;3", "{'n, m':'1,5','column2':'2','o':'3'}", 1)]
    [InlineData("n,n,n_2,n\n1,2,3,4", "{'n':'1','n_3':'2','n_2':'3','n_4':'4'}", 2)]
    [InlineData(",column1,\n1,2,", "{'column1_2':'1','column1':'2'}", 1)]
    public void Columns_WithoutANameOfTheirOwn_GetOneWithANote(string text, string expected, int notes)
    {
        Assert.Equal($"null {expected}null {expected}", Read($"{text}\n{text.Split('\n')[1]}", new()));
        Assert.Equal(notes, _warnings.Count);
    }

    [Fact]
    public void Rows_BelowThePowerShellType_NeedNoKeyColumn() => Assert.Equal(
        "null {'id':'1','n':'a'}", Read("#TYPE System.Management.Automation.PSCustomObject\n'id','n'\n1,a", new()));

    [Fact]
    public void Split_GeneratedCells_ComeBackAndAgreeWithTheSearchForTheEnd()
    {
        Random random = new(1);
        for (int run = 0; run < 2000; run++)
        {
            string[] cells = [.. Enumerable.Range(0, random.Next(2, 5)).Select(
                _ => random.GetString("a ,\"\n", random.Next(5)))];
            string row = string.Join(',', cells.Select(cell =>
                cell.AsSpan().ContainsAny(',', '\n') || cell.TrimStart(' ').StartsWith('"') || random.Next(2) == 0
                    ? $"\"{cell.Replace("\"", "\"\"")}\""
                    : cell));
            string[] lines = row.Split('\n');

            Assert.Equal(cells, CsvRow.Split(row, ','));
            Assert.All(
                lines, (line, at) => Assert.Equal(at < lines.Length - 1, CsvRow.EndsInQuotes(line, ",", at > 0)));
        }
    }

    [Fact]
    public void Rows_NotInUtf8_UseTheCodePageOrWarn()
    {
        Encoding? central = CodePagesEncodingProvider.Instance.GetEncoding(1250);

        Assert.Equal("null {'n':'č€'}", Read("n\nè\u0080", new(Encoding: central)));
        Assert.Equal("null {'n':'è€'}", Read("n\nè\u0080", new()));
        Assert.Contains("line 2 is not UTF-8", Assert.Single(_warnings));
    }

    [Theory]
    [InlineData("id,n\n1,1,50", "id", "'50' is in column 3")]
    [InlineData("id,n\n1", "id", "ends before the column 'n'")]
    [InlineData("id,n\n,1", "id", "--allow-missing-key")]
    [InlineData("id,n\n1,'a,b' c", "id", "stray quote")]
    [InlineData("id,n\n1,'a 'b' c'", "id", "stray quote")]
    [InlineData("id,n,m\n1,'a \\'b, c'", "id", "stray quote")]
    [InlineData("Orders;\nid;n", null, "below a title")]
    [InlineData("id,n\n1,2", "key", "begins with 'id,n'")]
    [InlineData("Orders\nid;n", null, "below a title")]
    [InlineData("a,b;c", null, "--delimiter")]
    [InlineData("Preis, netto;Menge, Stk\n1,5;2,5", null, "both ',' and ';'")]
    [InlineData("key,label\n1,a\n2,name\n3,c", "name", "begins with 'key,label'")]
    [InlineData("key,label\n\n1,name\n\n2,c", "name", "begins with 'key,label'")]
    [InlineData("label\na\nname\nc", "name", "begins with 'label'")]
    [InlineData("i\0d\0", null, "UTF-16 without")]
    [InlineData("PK\0", null, "workbook")]
    [InlineData("", null, "no header")]
    public void Rows_Unclear_AreRefused(string text, string? key, string expected) =>
        Assert.Contains(expected, Assert.Throws<FormatException>(() => Read(text, new(key))).Message);

    [Fact]
    public void Rows_Damaged_AreReadOrRefused() =>
        DamagedTexts.Check("sep=,\nn,id\n'a\n''b''',1\n,2", " ", text => Read(text, new("id")));

    private static string Text(ReadOnlyMemory<byte>? bytes) =>
        bytes is { } some ? Encoding.UTF8.GetString(some.Span).Replace('"', '\'') : "null";

    private string Read(string text, CsvLayout layout)
    {
        CsvRecords csv = new(layout, _warnings.Add);
        string records = string.Concat(text.Replace('\'', '"').Split('\n')
            .Select(line => csv.Add(Encoding.Latin1.GetBytes(line), new() { Topic = "t" }))
            .OfType<ProducerRecord>().Select(record => $"{Text(record.Key)} {Text(record.Value)}"));
        csv.End();
        return records;
    }
}
