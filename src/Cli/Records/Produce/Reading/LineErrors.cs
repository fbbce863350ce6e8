using System.Globalization;
using System.Text.RegularExpressions;

namespace KRaftSharp.Cli.Records.Produce.Reading;

/// <summary>Describes an input line that <c>produce</c> cannot parse.</summary>
internal static partial class LineErrors
{
    public static string Describe(long number, ReadOnlySpan<byte> line, string message, bool isJson)
    {
        // The JSON parser sees one line, so its own line number is always 0.
        string text = JsonPosition().Replace(
            message, found => $" (byte {long.Parse(found.Groups[1].ValueSpan, CultureInfo.InvariantCulture) + 1})");
        return $"line {number}: {text}{(isJson ? AdviceOnJson(number, line) : "")}";
    }

    /// <summary>Returns the way to send JSON that spans lines, if this line is a part of such JSON.</summary>
    private static string AdviceOnJson(long number, ReadOnlySpan<byte> line) => line.Trim(" \t"u8) switch
    {
        [(byte)'[', ..] when number == 1 =>
            "; jq -c '.[]' turns a JSON array into one line for each item, and --whole sends the input as one record",
        [(byte)'{'] => "; jq -c . puts each object on one line, and --whole sends the input as one record",
        _ => "",
    };

    [GeneratedRegex(@"\.? LineNumber: 0 \| BytePositionInLine: ([0-9]{1,10})\.")]
    private static partial Regex JsonPosition();
}
