using System.Text;
using KRaftSharp.Cli.Records.Produce.Options;
using KRaftSharp.Cli.Records.Produce.Reading;
using KRaftSharp.Schemas.Tables;

namespace KRaftSharp.Tests.Unit.Cli;

/// <summary>Reads CSV as <c>produce</c> does. A read from memory never waits.</summary>
internal static class CsvInput
{
    public static List<(string? Key, string Value)> Read(
        byte[] bytes, ProduceRequest request, FieldType fields, List<string> warnings,
        Action<ReadOnlyMemory<byte>>? encode = null)
    {
        ReadingPass pass = new(request, new() { Topic = "t" }, warnings.Add);
        using CsvRecords csv = new(new(new MemoryStream(bytes), request.Encoding), pass) { Fields = fields };
        List<(string?, string)> records = [];
        try
        {
            while (csv.ReadAsync(default).AsTask().GetAwaiter().GetResult() is { } record)
            {
                string? key = record.Key is { } given ? Encoding.UTF8.GetString(given.Span) : null;
                records.Add((key, Encoding.UTF8.GetString(record.Value!.Value.Span)));
                encode?.Invoke(record.Value.Value);
            }
        }
        catch (FormatException error)
        {
            throw new FormatException(csv.Describe(error));
        }

        return records;
    }
}
