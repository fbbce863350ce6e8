using System.Text;
using KRaftSharp.Cli.Input;

namespace KRaftSharp.Tests.Unit.Cli;

public sealed class LineReaderTests
{
    private const int Limit = 1_000_000;

    [Theory]
    [InlineData("", new string[0])]
    [InlineData("one", new[] { "one" })]
    [InlineData("one\n", new[] { "one" })]
    [InlineData("one\n\ntwo\n", new[] { "one", "", "two" })]
    [InlineData("\n", new[] { "" })]
    [InlineData("\uFEFFone\r\n\r\ntwo\r\n", new[] { "one", "", "two" })]
    [InlineData("\uFEFF", new string[0])]
    [InlineData("one\rtwo\r", new[] { "one", "two" })]
    [InlineData("one\rtwo", new[] { "one", "two" })]
    [InlineData("\uFEFFone\r\n\uFEFFtwo\r\n", new[] { "one", "two" })]
    [InlineData("one\n\uFEFFtwo\n", new[] { "one", "\uFEFFtwo" })]
    [InlineData("one\rtwo\n", new[] { "one\rtwo" })]
    public async Task Read_GivesEveryLineAndThenEnds(string text, string[] expected) =>
        Assert.Equal(expected, await ReadAllAsync(new MemoryStream(Encoding.UTF8.GetBytes(text))));

    [Fact]
    public async Task Read_LineLongerThanItsBuffer_ComesWhole()
    {
        string line = new('x', 700_000);

        Assert.Equal([line, "y"], await ReadAllAsync(new MemoryStream(Encoding.UTF8.GetBytes($"{line}\ny"))));
    }

    [Fact]
    public async Task Read_GeneratedLinesInEveryEncoding_ReturnsThem()
    {
        Random random = new(1);
        Encoding[] encodings = [new UTF8Encoding(false), Encoding.UTF8, Encoding.Unicode, Encoding.BigEndianUnicode];
        for (int run = 0; run < 200; run++)
        {
            string[] lines = [.. Enumerable.Range(0, random.Next(5)).Select(
                i => (i == 0 ? "x" : "") // a zero after the mark of UTF-16 makes it that of UTF-32
                    + random.GetString("a \t\0é\u0A0D\uFEFC\uFF21", random.Next(6)))];
            Encoding encoding = encodings[run % encodings.Length];
            string text = string.Concat(lines.Select(line => line + (random.Next(2) == 0 ? "\n" : "\r\n")));

            Assert.Equal(
                lines, await ReadAllAsync(new MemoryStream([.. encoding.GetPreamble(), .. encoding.GetBytes(text)])));
        }
    }

    [Fact]
    public async Task Read_LineBeyondTheLimit_FailsWithoutReadingItsRest()
    {
        MemoryStream input = new([.. new byte[Limit], .. "\r\n"u8, .. new byte[5 * Limit]]);

        InvalidDataException error = await Assert.ThrowsAsync<InvalidDataException>(() => ReadAllAsync(input));

        Assert.Equal($"line 2 is longer than {Limit} bytes: reason", error.Message);
        Assert.InRange(input.Position, 2 * Limit, (2 * Limit) + 4);
    }

    [Fact]
    public async Task Read_TruncatedUtf16_NamesTheLine()
    {
        MemoryStream input = new([.. Encoding.Unicode.GetBytes("\uFEFFone\ntw"), (byte)'o']);

        InvalidDataException error = await Assert.ThrowsAsync<InvalidDataException>(() => ReadAllAsync(input));

        Assert.Equal("line 2 or a later one is not valid UTF-16", error.Message);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Read_Utf32_IsRejected(bool isBigEndian)
    {
        MemoryStream input = new(new UTF32Encoding(isBigEndian, byteOrderMark: false).GetBytes("\uFEFFa\nb\n"));

        InvalidDataException error = await Assert.ThrowsAsync<InvalidDataException>(() => ReadAllAsync(input));

        Assert.Contains("UTF-32", error.Message);
    }

    private static async Task<List<string>> ReadAllAsync(Stream stream)
    {
        LineReader reader = new(stream, Limit, "reason");
        List<string> lines = [];
        while (await reader.ReadAsync(CancellationToken.None) is { } line)
        {
            lines.Add(Encoding.UTF8.GetString(line.Span));
        }

        return lines;
    }
}
