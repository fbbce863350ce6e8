using KRaftSharp.Registry.State;

namespace KRaftSharp.Tests.Unit.Registry;

public sealed class RedpandaRecordTests
{
    private static readonly SchemaRecord Noop = MemoryRegistry.Record("""{"keytype":"NOOP","magic":0}""", null);

    [Theory]
    [InlineData(0, 0, 2)] // the same offsets
    [InlineData(0, 1, 3)] // a closed gap puts the loser at its seq
    [InlineData(0, 40, 90)]
    [InlineData(3, 0, 2)] // a copy behind other records
    public async Task Race_AtAnyOffsets_CountsOnlyTheWinnerAndTheRetry(int before, int first, int retry)
    {
        MemoryRegistry registry = new(
        [
            .. Enumerable.Repeat(Noop, before),
            Version(first, node: 0, 1, "int"), Version(first, node: 1, 1, "long"), Version(retry, node: 1, 2, "long"),
        ]);

        await registry.ExpectAsync("'int'", "GET /schemas/ids/1");
        await registry.ExpectAsync("'long'", "GET /schemas/ids/2");
    }

    [Fact]
    public Task FirstRecord_ThatLostToAnotherWriter_ReplacesNothing() =>
        new MemoryRegistry([Version(null, node: 0, 1, "int"), Version(0, node: 1, 1, "long")])
            .ExpectAsync("'int'", "GET /schemas/ids/1");

    [Fact]
    public async Task PermanentDeletion_AfterCompaction_LeavesNoVersion()
    {
        MemoryRegistry registry = new([Version(0, node: 0, 1, "int"), Version(0, node: 1, 1, "long")]);

        await registry.ExpectAsync("1", "DELETE /subjects/s");
        await registry.ExpectAsync("1", "DELETE /subjects/s?permanent=true");

        var compacted = registry.Records.GroupBy(one => Convert.ToHexString(one.Key), (_, same) => same.Last());
        await new MemoryRegistry([.. compacted.Where(one => one.Value is not null)])
            .ExpectAsync("40403", "GET /schemas/ids/1");
    }

    private static SchemaRecord Version(int? seq, int node, int id, string type) => MemoryRegistry.Record(
        $$"""{"keytype":"SCHEMA","subject":"s","version":{{id}},"seq":{{(object?)seq ?? "null"}},"node":{{node}}}""",
        $$"""{"subject":"s","version":{{id}},"id":{{id}},"schema":"\"{{type}}\""}""");
}
