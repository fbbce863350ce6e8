using System.Text;
using System.Text.Json;
using KRaftSharp.Cli.Output;
using KRaftSharp.Cli.Records;
using KRaftSharp.Cli.Records.Consume;
using KRaftSharp.Client;
using KRaftSharp.Protocol.Compression;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Tests.Unit.Cli;

public sealed class VisibleTextTests
{
    private const string Chosen = "mine\e]0;TITLE\a\u009b2J\r\npay\tments\u2028\u202e\u007f";
    private const string Shown = @"mine\x1b]0;TITLE\x07\u009b2J\r\npay\tments\u2028\u202e\x7f";

    [Theory]
    [InlineData(false, false, 120)]
    [InlineData(true, false, 120)]
    [InlineData(false, true, 400)]
    [InlineData(false, true, 30)]
    public void Screen_ChosenName_StaysTextInEveryForm(bool isTsv, bool isTerminal, int width)
    {
        Report report = new("group", "members");
        report.Add(Chosen, new[] { Chosen });
        ChangeReport changes = new();
        changes.Done($"deleted {Chosen}", ("group", Chosen));
        Action<Screen>[] forms =
        [
            screen => screen.Show(report), screen => screen.Show(changes),
            screen => screen.Show(new Page("group", Chosen).Fact("host", Chosen).Add("rows", report)),
            screen => screen.Show(new Page("topic", Chosen).Add("configs", [new(Chosen, Chosen)])),
        ];

        Assert.All(forms, form =>
        {
            string text = Print(isTsv ? OutputFormat.Tsv : OutputFormat.Text, isTerminal, width, form);
            Assert.Contains(Shown, text, StringComparison.Ordinal);
            Assert.DoesNotContain("mine", text.Replace(Shown, "", StringComparison.Ordinal), StringComparison.Ordinal);
        });
    }

    [Fact]
    public void Screen_Json_StaysExactWithoutRawControls()
    {
        string text = Print(OutputFormat.Json, true, 120, screen => screen.Show(new Page("group", Chosen)));

        Assert.Equal(Chosen, JsonElement.Parse(text).GetProperty("group").GetString());
        Assert.DoesNotContain(text, letter => char.IsControl(letter) && letter != '\n');
    }

    [Theory]
    [InlineData(true, "a\\x1b\n\tb\n")]
    [InlineData(false, "a\e\n\tb\n")]
    public void Screen_Document_IsEscapedOnlyOnATerminal(bool isTerminal, string expected) => Assert.Equal(
        expected, Print(OutputFormat.Text, isTerminal, 120, screen => screen.PrintDocument("a\e\n\tb")));

    [Fact]
    public void Record_OnATerminal_KeepsOnlyTheLayoutOfItsValue()
    {
        byte[] data = [.. "é\e\n"u8, 0x9b];

        Assert.Equal(
            @"é\x1b\n\x9b|\x1b=é\x1b\n\x9b|é\x1b" + "\n" + @"\x9b",
            Encoding.UTF8.GetString(Format("%k|%h|%s", data, isForTerminal: true)));
        Assert.Equal(data, Format("%s", data, isForTerminal: false));
    }

    [Fact]
    public void Record_RandomBytesOnATerminal_AreValidTextWithoutControls()
    {
        Prng random = new(1);
        for (int i = 0; i < 2000; i++)
        {
            byte[] data = [.. Enumerable.Range(0, random.Below(12)).Select(_ => (byte)random.Below(256))];

            string text = new UTF8Encoding(false, true).GetString(Format("%k%h", data, isForTerminal: true));

            Assert.DoesNotContain(text, char.IsControl);
        }
    }

    private static byte[] Format(string format, byte[] data, bool isForTerminal)
    {
        using PooledBytes output = new();
        new RecordFormat(format, isForTerminal).Write(
            output, new PrintedRecord(new TopicPartition("t", 0), 0, 0, data, data, [new RecordHeader("\e", data)]));
        return output.WrittenSpan.ToArray();
    }

    private static string Print(OutputFormat format, bool isTerminal, int width, Action<Screen> show)
    {
        using StringWriter output = new();
        show(new Screen(new() { Output = output, IsOutputTerminal = isTerminal, Width = width }, format));
        return Portable.Lines(output);
    }
}
