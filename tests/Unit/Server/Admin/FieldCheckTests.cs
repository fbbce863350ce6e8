using System.Text;
using KRaftSharp.Registry;
using KRaftSharp.Server.Admin.Fields;
using KRaftSharp.Server.Admin.Json;
using KRaftSharp.Server.Admin.RegistryHttp;

namespace KRaftSharp.Tests.Unit.Server.Admin;

public sealed class FieldCheckTests
{
    private static readonly BodyShape Record = AdminShapes.Of(AdminJson.Default.ProduceBody);

    [Fact]
    public void RegistryBodies_EachFieldMisspelt_AreRejected()
    {
        foreach ((string method, string path) in RegistryNode.Routes.Where(one => one is ("POST" or "PUT", not "/")))
        {
            BodyShape shape = RegistryShapes.Of($"{method} {path[1..]}", keepsRuleSets: true).Shape;
            Assert.NotEmpty(shape.Fields);
            Assert.All(BodiesOf(shape, ""), body => Assert.Empty(Check(body, shape)));
            Assert.All(BodiesOf(shape, "q"), body =>
                Assert.Matches("Did you mean", Assert.Throws<FieldException>(() => Check(body, shape)).Message));
        }

        static IEnumerable<string> BodiesOf(BodyShape? shape, string suffix) => (shape?.Fields ?? []).SelectMany(one =>
            BodiesOf(one.Shape, suffix).Select(inner => $"{{\"{one.Name.Text}\":{inner}}}")
                .Append($"{{\"{one.Name.Text}{suffix}\":1}}"));
    }

    [Fact]
    public void Warnings_OfManyLongNames_AreBounded()
    {
        string extras = string.Concat(Enumerable.Range(0, 500).Select(i => $",\"{i}{new string('z', 500)}\":1"));

        IReadOnlyList<string> warnings = Check($"{{\"value\":null{extras}}}", Record);

        Assert.Equal("More fields are ignored", warnings[^1]);
        Assert.InRange(warnings.Sum(warning => warning.Length), 1, 1000);
    }

    [Fact]
    public void Body_WithAnyByteReplaced_IsAcceptedOrRejected()
    {
        byte[] valid =
            [.. """{"headers":[{"name":"a"},1],"value":{"data":[1]},"\u0800":{"":"\u0800"},/**/"z":-1.5}"""u8];
        foreach (BodyShape shape in (BodyShape[])[Record, BodyShape.None])
        {
            for (int i = 0; i < valid.Length; i++)
            {
                foreach (byte other in (byte[])[.. "{}[]\",:\\/ d1"u8, 0, 255])
                {
                    byte[] body = [.. valid[..i], other, .. valid[(i + 1)..]];
                    Exception? error = Xunit.Record.Exception(() => NewCheck().OfBody(body, shape));
                    Assert.True(error is null or FieldException, $"{Encoding.UTF8.GetString(body)}: {error}");
                }
            }
        }
    }

    private static FieldCheck NewCheck() => new(new RequestUrl([], _ => null, []));

    private static IReadOnlyList<string> Check(string body, BodyShape shape) =>
        NewCheck().OfBody(Encoding.UTF8.GetBytes(body), shape);
}
