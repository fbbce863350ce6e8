using KRaftSharp.Operations;

namespace KRaftSharp.Tests.Unit.Server.Operations;

public sealed class SchemaReasonsTests
{
    private const string Avro = "{errorType:'TYPE_MISMATCH', description:'The type (path '/a') differs from the old "
        + "schema', additionalInfo:'reader type: INT'}";

    [Theory]
    [InlineData(Avro, "The type (path '/a') differs from version 2 (reader type: INT).", "Keep the type")]
    [InlineData(
        "{errorType:\"PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL\", description:\"It has a property at path '#/a''}",
        "It has a property at path '#/a', compared with version 2.", "additionalProperties")]
    [InlineData(
        "{errorType:\"MESSAGE_REMOVED\", description:\"The old schema is missing a MESSAGE\"}",
        "Version 2 is missing a MESSAGE.", "Keep the message")]
    [InlineData("Incompatible because of different schema type", "Incompatible because", "another subject")]
    public void Messages_OfACheckOrARegistration_GiveTheSameReason(string message, string text, string remedy)
    {
        string[] messages = [message, "{oldSchemaVersion: 2}", $"{{oldSchema: 'a, {Avro}'}}", "{validateFields: 'no'}"];

        SchemaReason reason = Assert.Single(SchemaReasons.Explain(messages));

        Assert.StartsWith(text, reason.Text);
        Assert.Contains(remedy, reason.Remedy);
        Assert.Equal(
            [reason],
            SchemaReasons.Explain($"Schema being registered is wrong, details: [{string.Join(", ", messages)}]"));
    }

    [Fact]
    public void Messages_CutAnywhere_AreStillExplained()
    {
        const string Whole = $"Schema being registered, details: [{Avro}, {{oldSchemaVersion: 1}}]";

        Assert.All(Enumerable.Range(0, Whole.Length), end => Assert.NotEmpty(SchemaReasons.Explain(Whole[..end])));
    }
}
