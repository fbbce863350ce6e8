using System.Buffers;
using System.Text.RegularExpressions;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using KRaftSharp.Schemas;
using KRaftSharp.Schemas.Core;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Tests.Unit.Schemas.Protobuf;

/// <summary>Generated schemas and values, judged by Google.Protobuf and protoc. KRAFTSHARP_SEED selects others.
/// </summary>
[Trait("Category", "Slow")]
[Trait("Category", "Long")]
public sealed partial class ProtobufPropertyTests(GeneratedClasses classes)
    : IClassFixture<GeneratedClasses>, IDisposable
{
    private const int Rounds = 300;

    private readonly RandomMessages _random = new(new Random(GeneratedClasses.Seed));
    private readonly Protoc _protoc = new();

    public void Dispose() => _protoc.Dispose();

    [Theory]
    [MemberData(nameof(GeneratedClasses.All), MemberType = typeof(GeneratedClasses))]
    public void GooglesJson_EncodedHere_IsTheSameValueForGoogle(string syntax)
    {
        ParsedSchema schema = Parse(classes.TextOf(syntax));
        JsonFormatter formatter = new(new(false, TypeRegistry.FromFiles(classes.FileOf(syntax))));
        JsonFormatter other = new(new JsonFormatter.Settings(true, TypeRegistry.FromFiles(classes.FileOf(syntax)))
            .WithFormatEnumsAsIntegers(true).WithPreserveProtoFieldNames(true));

        ForAll(syntax, RandomProtoFile.Messages, (type, value) =>
        {
            Assert.Equal(formatter.Format(value), Reread(formatter.Format(value)));
            Assert.Equal(formatter.Format(value), Reread(other.Format(value)));

            string Reread(string json) => formatter.Format(type.Parser.ParseFrom(Encode(schema, type, json)));
        });
    }

    /// <summary>Google.Protobuf overlooks some damage in maps, wrappers and groups, so protoc judges those cases. The
    /// manual names the other differences.</summary>
    [Theory]
    [MemberData(nameof(GeneratedClasses.All), MemberType = typeof(GeneratedClasses))]
    public void GooglesBytes_AsWrittenAndMutated_GetGooglesVerdict(string syntax)
    {
        ParsedSchema schema = Parse(classes.TextOf(syntax));
        Random random = new(GeneratedClasses.Seed);

        ForAll(syntax, RandomProtoFile.Messages, (type, value) =>
        {
            PayloadType ours = schema.TypeAt([type.Index]);
            Assert.Null(ours.Check(value.ToByteArray(), new()));
            for (int i = 0; i < 10; i++)
            {
                byte[] bytes = Mutations.Of(value.ToByteArray(), random);
                Exception? error = Record.Exception(() => type.Parser.ParseFrom(bytes));
                string? verdict = ours.Check(bytes, new());
                LazyAssert.True(
                    verdict is null
                        ? error is null
                        : error is not null || StricterVerdict().IsMatch(verdict) || Record.Exception(
                            () => _protoc.Decode(classes.TextOf(syntax), type.FullName, bytes)) is not null,
                    () => $"{verdict} {error?.Message}: {BitConverter.ToString(bytes)}");
            }
        });
    }

    [Theory]
    [MemberData(nameof(GeneratedClasses.All), MemberType = typeof(GeneratedClasses))]
    public void GooglesBytes_DecodedHere_AreTheSameValueForGoogle(string syntax)
    {
        ParsedSchema schema = Parse(classes.TextOf(syntax));

        ForAll(syntax, RandomProtoFile.PlainMessages, (type, value) => Assert.Equal(
            $"{value}", $"{JsonParser.Default.Parse(schema.Decode(value.ToByteArray(), [type.Index]), type)}"));
    }

    [Theory]
    [MemberData(nameof(GeneratedClasses.All), MemberType = typeof(GeneratedClasses))]
    public void GooglesBytes_ShownWithDefaults_HaveEachFieldWithoutPresenceAndGiveTheSameKey(string syntax)
    {
        ParsedSchema schema = Parse(classes.TextOf(syntax));

        ForAll(syntax, RandomProtoFile.Messages, (type, value) =>
        {
            byte[] prefix = SchemaCodec.PrefixOf(schema, 1, type.FullName);
            JsonOutput shown = new();
            SchemaCodec.Decode(schema, [.. prefix, .. value.ToByteArray()], [], shown, withDefaults: true);
            byte[] again = SchemaCodec.Encode(schema, shown.Written, prefix, [], isKey: true)[prefix.Length..];

            Assert.Equal(
                type.Fields.InFieldNumberOrder().Where(one => !one.HasPresence || one.Accessor.HasValue(value))
                    .Select(one => one.Name),
                System.Text.Json.JsonElement.Parse(shown.Written.Span).EnumerateObject().Select(one => one.Name)
                    .Where(name => name[0] != '['));
            Assert.Equal(value, type.Parser.ParseFrom(again));
        });
    }

    [Theory]
    [MemberData(nameof(GeneratedClasses.All), MemberType = typeof(GeneratedClasses))]
    public void TwoMessagesInOneRecord_AreMergedAsByGoogle(string syntax)
    {
        ParsedSchema schema = Parse(classes.TextOf(syntax));
        _random.HasNegativeZero = false; // Google's C# takes it for unset when it merges

        ForAll(syntax, RandomProtoFile.Messages, (type, value) =>
        {
            byte[] both = [.. value.ToByteArray(), .. _random.Next(type).ToByteArray()];

            Assert.Equal(type.Parser.ParseFrom(both), type.Parser.ParseFrom(Convert(schema, type, both)));
        });
    }

    [Theory]
    [MemberData(nameof(GeneratedClasses.All), MemberType = typeof(GeneratedClasses))]
    public void FieldsThatTheSchemaLacks_SurviveJson(string syntax)
    {
        ParsedSchema older = Parse(ThirdOfTheFields().Replace(classes.TextOf(syntax), ""));

        ForAll(syntax, RandomProtoFile.Messages, (type, value) =>
            Assert.Equal(value, type.Parser.ParseFrom(Convert(older, type, value.ToByteArray()))));
    }

    [Theory]
    [MemberData(nameof(GeneratedClasses.All), MemberType = typeof(GeneratedClasses))]
    public void BytesOfProtoc_ToJsonAndBack_AreTheSameBytes(string syntax)
    {
        string text = classes.TextOf(syntax);
        MessageDescriptor all = classes.FileOf(syntax).MessageTypes[0];
        byte[] values = [.. Enumerable.Range(0, 20).SelectMany(_ => _random.Next(all, -1).ToByteArray())];
        byte[] bytes = _protoc.Encode(text, all.FullName, _protoc.Decode(text, all.FullName, values));

        Assert.Equal(bytes, Convert(Parse(text), all, bytes));
        Assert.Equal(bytes, Convert(Parse(Base64Of(_protoc.Compile(text))), all, bytes));
    }

    [Theory]
    [MemberData(nameof(GeneratedClasses.All), MemberType = typeof(GeneratedClasses))]
    public void Options_BetweenTextAndDescriptor_AreKept(string syntax)
    {
        string text = classes.TextOf(syntax)
            + string.Concat(classes.FileOf(syntax).MessageTypes.Skip(1).Take(RandomProtoFile.PlainMessages)
                .Select(type => OptionsOfType(syntax, type)));
        FileDescriptorProto compiled = _protoc.Compile(text);
        string expected = Meaning(compiled);

        Assert.Equal(expected, Meaning(_protoc.Compile(Parse(text).Print())));
        Assert.Equal(expected, Meaning(_protoc.Compile(WithMaps(Parse(Base64Of(compiled)).Print()))));
        Assert.Equal(expected, Meaning(FileDescriptorProto.Parser.ParseFrom(
            ByteString.FromBase64(Parse(text).Format(SchemaFormat.Serialized)))));

        // protoc merges the parts of each option when it prints them. The order of declarations does not count.
        string Meaning(FileDescriptorProto file) => _protoc.Decode(
            text, FileDescriptorProto.Descriptor.FullName,
            new FileDescriptorProto { Options = file.Options, Extension = { FieldsOf(file.MessageType) } }
                .ToByteArray());
    }

    private static ParsedSchema Parse(string text) => SchemaLanguages.Parse("PROTOBUF", text, [], isStrict: true);

    private static string Base64Of(FileDescriptorProto file) => file.ToByteString().ToBase64();

    /// <summary>Turns the entries of maps, which the text of a descriptor declares, into what protoc accepts.</summary>
    private static string WithMaps(string text) => MapEntry().Matches(text).Aggregate(text, (result, entry) =>
        Regex.Replace(
            result.Replace(entry.Value, ""), $@"repeated \S+\.{entry.Groups[1]} ",
            $"map<{entry.Groups[2]}, {entry.Groups[3]}> "));

    private static byte[] Encode(ParsedSchema schema, MessageDescriptor type, string json)
    {
        ArrayBufferWriter<byte> output = new();
        schema.Encode(JsonInput.ToUtf8(json), [type.Index], output);
        return output.WrittenSpan.ToArray();
    }

    private static byte[] Convert(ParsedSchema schema, MessageDescriptor type, byte[] bytes) =>
        Encode(schema, type, schema.Decode(bytes, [type.Index]));

    private static IEnumerable<FieldDescriptorProto> FieldsOf(IEnumerable<DescriptorProto> messages) => messages
        .OrderBy(message => message.Name, StringComparer.Ordinal).SelectMany(message => message.Field
            .OrderBy(field => field.Number)
            .Select(field => new FieldDescriptorProto(field) { JsonName = "", Label = field.Label, OneofIndex = 0 })
            .Concat(FieldsOf(message.NestedType)));

    [GeneratedRegex(@"^(?!oneof|.*group).* f\d*[036]_name = .*;$", RegexOptions.Multiline)]
    private static partial Regex ThirdOfTheFields();

    [GeneratedRegex(@"message (\w+) {\s*option map_entry[^}]*?(\S+) key =[^}]*?(\S+) value =[^}]*}")]
    private static partial Regex MapEntry();

    [GeneratedRegex("is not of type|is missing$|more than 32 bits")]
    private static partial Regex StricterVerdict();

    [GeneratedRegex(@"^(\w+): (.*)$", RegexOptions.Multiline)]
    private static partial Regex OuterScalar();

    /// <summary>Declares options of a type, and sets one in braces and another field by field.</summary>
    private string OptionsOfType(string syntax, MessageDescriptor type)
    {
        string value = _protoc.Decode(classes.TextOf(syntax), type.FullName, _random.Next(type, -1).ToByteArray());
        string label = syntax == "proto2" ? "optional" : "";
        int index = type.Index;
        IEnumerable<string> parts = OuterScalar().Matches(value).Select((line, at) =>
            $", ({(at % 2 == 0 ? syntax + "." : "")}parts{index}).{line.Groups[1]} = {ValueOf(line)}");
        return $$"""

            extend google.protobuf.FieldOptions {
              {{label}} {{type.Name}} whole{{index}} = {{5000 + index}};
              {{label}} {{type.Name}} parts{{index}} = {{6000 + index}};
            }
            message User{{index}} { {{label}} bool a = 1 [(whole{{index}}) = { {{value}} }{{string.Concat(parts)}}]; }
            """;

        // Outside of braces an enum value must be a name, and protoc takes -0 for an integer.
        string ValueOf(Match line) => line.Groups[2].Value switch
        {
            _ when type.Fields[line.Groups[1].Value].FieldType == FieldType.Enum => "E_LOW",
            "-0" => "-0.0",
            var other => other,
        };
    }

    private void ForAll(string syntax, int messages, Action<MessageDescriptor, IMessage> check)
    {
        for (int i = 0; i < Rounds; i++)
        {
            MessageDescriptor type = classes.FileOf(syntax).MessageTypes[1 + (i % messages)];
            IMessage value = _random.Next(type);
            if (Record.Exception(() => check(type, value)) is { } error)
            {
                Assert.Fail($"KRAFTSHARP_SEED={GeneratedClasses.Seed}, {type.FullName}: {error}\n{value}");
            }
        }
    }
}
