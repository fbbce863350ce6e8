using System.Text.Json;
using KRaftSharp.Cli.Output;
using KRaftSharp.Client.SchemaRegistry;

namespace KRaftSharp.Cli.Subjects;

/// <summary>Shows schemas line by line.</summary>
internal static class SchemaLines
{
    private const int MaxAlignedLines = 4000;

    public static string[] Of(SchemaDefinition schema)
    {
        if (schema.Type == SchemaType.Protobuf)
        {
            return schema.Text.TrimEnd().Split('\n');
        }

        using JsonDocument document = JsonDocument.Parse(schema.Text, new JsonDocumentOptions { MaxDepth = 1000 });
        return JsonText.Of(document.WriteTo, isIndented: true).Split('\n');
    }

    /// <summary>Marks removed and added lines. Aligns the lines after the first change, up to a limit.</summary>
    public static string Difference(SchemaDefinition before, SchemaDefinition after)
    {
        (string[] old, string[] now) = (Of(before), Of(after));
        int start = old.AsSpan().CommonPrefixLength(now);
        List<string> lines = [.. old[..start].Select(line => "  " + line)];
        (old, now) = (old[start..], now[start..]);
        (int rows, int columns) = (Math.Min(old.Length, MaxAlignedLines), Math.Min(now.Length, MaxAlignedLines));
        int[] common = new int[rows * columns];
        for (int cell = common.Length - 1; cell >= 0; cell--)
        {
            (int i, int j) = Math.DivRem(cell, columns);
            common[cell] = old[i] == now[j] ? Common(i + 1, j + 1) + 1 : Math.Max(Common(i + 1, j), Common(i, j + 1));
        }

        for (int i = 0, j = 0; i < old.Length || j < now.Length;)
        {
            if (i < old.Length && j < now.Length && old[i] == now[j])
            {
                lines.Add("  " + old[i++]);
                j++;
            }
            else
            {
                bool isRemoved = i < old.Length && Common(i + 1, j) >= Common(i, j + 1);
                lines.Add(isRemoved ? "- " + old[i++] : "+ " + now[j++]);
            }
        }

        return string.Join('\n', lines);

        int Common(int i, int j) => i < rows && j < columns ? common[(i * columns) + j] : 0;
    }
}
