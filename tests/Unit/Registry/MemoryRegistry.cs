using System.Text;
using KRaftSharp.Registry;
using KRaftSharp.Registry.Api;
using KRaftSharp.Registry.Rules;
using KRaftSharp.Registry.State;
using KRaftSharp.Registry.Storage;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Tests.Unit.Registry;

/// <summary>A registry whose log is a list. Requests and responses use ' for quotes.</summary>
internal sealed class MemoryRegistry : ISchemaLog
{
    public MemoryRegistry(
        List<SchemaRecord>? records = null, bool keepsRuleSets = false, RegistryLimits? limits = null,
        TimeProvider? time = null)
    {
        Records = records ?? [];
        RegistryOptions options = new("cluster")
        {
            KeepsRuleSets = keepsRuleSets,
            Limits = limits ?? new(),
            ReadLease = TimeSpan.Zero,
        };
        Node = new RegistryNode(this, options, time ?? Time, (offset, _) => Skipped.Add(offset));
    }

    public ManualTime Time { get; } = new();

    /// <summary>Makes each read fail after a timeout of 30 seconds.</summary>
    public bool IsDown { get; set; }

    public RegistryNode Node { get; }

    public List<SchemaRecord> Records { get; }

    public List<long> Skipped { get; } = [];

    public static SchemaRecord Record(string key, string? value) =>
        new(Encoding.UTF8.GetBytes(key), value is null ? null : Encoding.UTF8.GetBytes(value));

    /// <summary>Builds a request body from a schema and further fields.</summary>
    public static string Body(string schema, string more = "'schemaType':'AVRO'") =>
        $"{{'schema':{JsonText.Print(schema.Replace('\'', '"'))},{more}}}";

    public static RegistryRequest RequestOf(string line, string body) =>
        new(line.Split(' ')[0], line.Split(' ')[1], Encoding.UTF8.GetBytes(body.Replace('\'', '"')));

    public Task<RegistryResponse> SendAsync(RegistryRequest request) => Node.HandleAsync(request).AsTask();

    /// <summary>Sends a request and asserts that the response contains a text.</summary>
    public async Task<string> ExpectAsync(string part, string line, string body = "")
    {
        RegistryResponse response = await SendAsync(RequestOf(line, body));
        string text = Encoding.UTF8.GetString(response.Body).Replace("\\\"", "'").Replace('"', '\'');
        Assert.True(text.Contains(part, StringComparison.Ordinal), $"{line}: {text} lacks {part}");
        return text;
    }

    public Task<SchemaPage> ReadAsync(string topicId, long offset)
    {
        if (IsDown)
        {
            Time.Advance(30_000);
            throw new IOException("it has no leader");
        }

        SchemaRecord[] page =
            [.. Records.Skip((int)offset).Take(100).Select((record, i) => record with { Offset = offset + i })];
        return Task.FromResult(new SchemaPage("id", page, offset + page.Length, Records.Count, topicId != "id"));
    }

    public Task<bool> AppendAsync(string topicId, long offset, IReadOnlyList<SchemaRecord> records)
    {
        Assert.Equal(Records.Count, offset);
        Records.AddRange(records);
        return Task.FromResult(true);
    }
}
