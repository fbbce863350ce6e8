using System.Text;
using System.Text.Json;
using KRaftSharp.Cli.Records.Produce.Options;
using KRaftSharp.Schemas.Tables;

namespace KRaftSharp.Tests.Unit.Cli;

public sealed class CsvRecordsTests
{
    private static readonly FieldType Any = FieldType.AnyRecord;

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
        Assert.Equal("007 {'id':'007','n':'1,50'}", Read(text, Csv("ID")));
        Assert.Equal(warnings, _warnings.Count);
    }

    [Theory]
    [InlineData("id,n\n1,'a\n''b'''", @"1 {'id':'1','n':'a\n\'b\''}")]
    [InlineData("id,n\n1,a 'b'", @"1 {'id':'1','n':'a \'b\''}")]
    [InlineData("id,n\n1,5' pipe\n2,6' pipe", @"1 {'id':'1','n':'5\' pipe'}2 {'id':'2','n':'6\' pipe'}")]
    [InlineData("id, n\n#1, 'a'", "#1 {'id':'#1','n':'a'}")]
    [InlineData("id,'n\nm'\r1,a\r2,b\r", @"1 {'id':'1','n\nm':'a'}2 {'id':'2','n\nm':'b'}")]
    [InlineData("id,n\n, a ", "null {'id':'','n':' a '}")]
    [InlineData("id,n;m,o\n1,2,3\n4,5;6,7", "1 {'id':'1','n;m':'2','o':'3'}4 {'id':'4','n;m':'5;6','o':'7'}")]
    [InlineData("Orders\nid\n1", "1 {'id':'1'}")]
    [InlineData("id\n'a,b'", "a,b {'id':'a,b'}")]
    public void Cells_KeepTheirText(string text, string expected) =>
        Assert.Equal(expected, Read(text, Csv("id") with { AllowsMissingKey = true }));

    [Theory]
    [InlineData("'','n'\n'1','a'", "{'column1':'1','n':'a'}", 1)]
    [InlineData("n, m;;o\n1,5;2;3", "{'n, m':'1,5','column2':'2','o':'3'}", 1)]
    [InlineData("n,n,n_2,n\n1,2,3,4", "{'n':'1','n_3':'2','n_2':'3','n_4':'4'}", 2)]
    [InlineData(",column1,\n1,2,", "{'column1_2':'1','column1':'2'}", 1)]
    public void Columns_WithoutANameOfTheirOwn_GetOneWithANote(string text, string expected, int notes)
    {
        Assert.Equal($"null {expected}null {expected}", Read($"{text}\n{text.Split('\n')[1]}", Csv(null)));
        Assert.Equal(notes, _warnings.Count);
    }

    [Fact]
    public void Rows_BelowThePowerShellType_NeedNoKeyColumn() => Assert.Equal(
        "null {'id':'1','n':'a'}",
        Read("#TYPE System.Management.Automation.PSCustomObject\n'id','n'\n1,a", Csv(null)));

    [Fact]
    public void Rows_Generated_ComeBack()
    {
        Random random = new(1);
        string[][] rows = [.. Enumerable.Range(0, 20_000).Select(
            _ => (string[])[random.GetString("a#,\"\n", random.Next(1, 5)) + "x", random.GetString("a ,\"\n", 3)])];
        string text = string.Concat(rows.Select(row => string.Join(',', row.Select(Quote)) + "\r\n"));

        var records = CsvInput.Read(Encoding.UTF8.GetBytes("n,m\r\n" + text), Csv(null), Any, []);

        Assert.Equal(rows, records.Select(record => JsonElement.Parse(record.Value).EnumerateObject()
            .Select(field => field.Value.GetString()!).ToArray()));

        string Quote(string cell) => cell.AsSpan().ContainsAny(',', '\n') || cell[0] == '"' || random.Next(2) == 0
            ? $"\"{cell.Replace("\"", "\"\"")}\""
            : cell;
    }

    [Theory]
    [InlineData("windows-1250", false)]
    [InlineData("utf-8", true)]
    [InlineData("utf-16", true)]
    [InlineData("utf-16BE", false)]
    public void Rows_InAnotherEncoding_NeedItsNameOrAMark(string name, bool hasMark)
    {
        Encoding encoding = CodePagesEncodingProvider.Instance.GetEncoding(name) ?? Encoding.GetEncoding(name);
        byte[] bytes = encoding.GetBytes((hasMark ? "\uFEFF" : "") + "name\nAnn\nŁukasz\n");

        var records = CsvInput.Read(bytes, Csv(null) with { Encoding = hasMark ? null : encoding }, Any, []);

        Assert.Equal("""{"name":"Łukasz"}""", records[1].Value);
    }

    [Theory]
    [InlineData("name\nAnn\n£ukasz")]
    [InlineData("ï»¿name\nAnn\n£ukasz")]
    public void Rows_NotInUtf8_AreRefusedWithTheirLine(string latin1) => Assert.Matches(
        "^line 3: '.ukasz' is not UTF-8.*--encoding",
        Assert.Throws<FormatException>(() => Read(latin1, Csv(null))).Message);

    [Theory]
    [InlineData("1,tea\n2,milk", "id,name", null, "{'id':'1','name':'tea'}")]
    [InlineData("1;x;tea\n2;y;milk", "id,,name", null, "{'id':'1','name':'tea'}")]
    [InlineData("id,name\n1,tea", "id,name", null, "{'id':'1','name':'tea'}")]
    [InlineData("Nr,Ware\n1,tea", "id,name", true, "{'id':'1','name':'tea'}")]
    [InlineData("none,tea\n1,milk", "id,name", false, "{'id':'none','name':'tea'}")]
    [InlineData("land,2024\nDE,5", null, true, "{'land':'DE','2024':'5'}")]
    public void FirstRow_AsTheUserDescribesIt_IsHeaderOrData(
        string text, string? columns, bool? hasHeader, string expected) => Assert.StartsWith(
            $"null {expected}", Read(text, Csv(null, new() { Columns = columns?.Split(','), HasHeader = hasHeader })));

    [Fact]
    public void Title_WithItsLinesSkipped_NeedsNoKeyColumn() => Assert.Equal(
        "null {'id':'1','n':'a'}", Read("Orders\nMay;2026\nid;n\n1;a", Csv(null, new() { SkippedLines = 2 })));

    [Theory]
    [InlineData("Nr,Ware\n1,tea", null, "--first-row header")]
    [InlineData("1,tea", "key", "--columns lacks the key column")]
    [InlineData("1,tea,x", null, "correct --columns")]
    public void Columns_ThatDoNotFitTheFile_AreRefused(string text, string? key, string expected) => Assert.Contains(
        expected, Assert.Throws<FormatException>(() => Read(text, Csv(key, new() { Columns = ["id", "n"] }))).Message);

    [Theory]
    [InlineData("id,n\n1,1,50", "id", "'50' is in column 3")]
    [InlineData("id,n\n1", "id", "ends before the column 'n'")]
    [InlineData("id,n\n,1", "id", "--allow-missing-key")]
    [InlineData("id,n\n1,'a,b' c", "id", "write each quote in it twice")]
    [InlineData("id,n\n1,'a 'b' c'", "id", "write each quote in it twice")]
    [InlineData("id,n,m\n1,'a \\'b, c'", "id", "write each quote in it twice")]
    [InlineData("Orders;\nid;n", null, "--skip-lines")]
    [InlineData("id,n\n1,2", "key", "begins with 'id,n'")]
    [InlineData("Orders\nid;n", null, "--skip-lines")]
    [InlineData("a,b;c", null, "--delimiter")]
    [InlineData("Preis, netto;Menge, Stk\n1,5;2,5", null, "both ',' and ';'")]
    [InlineData("key,label\n1,a\n2,name\n3,c", "name", "begins with 'key,label'")]
    [InlineData("key,label\n\n1,name\n\n2,c", "name", "begins with 'key,label'")]
    [InlineData("label\na\nname\nc", "name", "begins with 'label'")]
    [InlineData("i\0d\0", null, "UTF-16 without")]
    [InlineData("PK\0", null, "spreadsheet")]
    [InlineData("ÐÏ\u0011à", null, "spreadsheet")]
    [InlineData("1001,tea\n1002,milk", null, "line 1: the first row has '1001'")]
    [InlineData("tea,2026-01-31", null, "--columns")]
    [InlineData("Ann,ann@example.org\nBob,bob@example.org", null, "--columns")]
    [InlineData("A-17,tea\nA-18,milk", null, "--columns")]
    [InlineData("Ann,active\nBob,active", null, "--columns")]
    [InlineData("By;me;;\nid;n;m;o", null, "--skip-lines")]
    [InlineData("id,n\n1,'a\n\nb'\n\n2", null, "line 6: the row ends")]
    [InlineData("id,n\n1,a\n2,'b", null, "line 3: in column 2, a quote is not closed")]
    [InlineData("", null, "no header")]
    public void Rows_Unclear_AreRefused(string text, string? key, string expected) =>
        Assert.Contains(expected, Assert.Throws<FormatException>(() => Read(text, Csv(key))).Message);

    [Fact]
    public void Rows_Damaged_AreReadOrRefused() =>
        DamagedTexts.Check("sep=,\nn,id\n'a\n''b''',1\n,2", " ", text => Read(text, Csv("id")));

    private static ProduceRequest Csv(string? key, CsvLayout? layout = null) =>
        new() { Topic = "t", KeyField = key, Csv = layout ?? new() };

    private string Read(string text, ProduceRequest request) => string.Concat(
        CsvInput.Read(Encoding.Latin1.GetBytes(text.Replace('\'', '"')), request, Any, _warnings)
            .Select(record => $"{record.Key ?? "null"} {record.Value}".Replace('"', '\'')));
}
