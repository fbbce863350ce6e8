using System.Xml.Linq;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Producer;
using KRaftSharp.Client.Serialization;
using KRaftSharp.Client.Sharing;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Tests.Unit.Architecture;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace KRaftSharp.Tests.Unit.Client;

/// <summary>The global usings and the API documentation in the client's package.</summary>
public sealed class PackageTests
{
    [Fact]
    public void Usings_Enabled_CoverAnOrdinaryFile()
    {
        Type[] types =
        [
            typeof(KafkaProducer), typeof(KafkaConsumer), typeof(KafkaShareConsumer), typeof(KafkaAdmin),
            typeof(Serializers), typeof(KafkaException), typeof(ErrorCode), typeof(RecordHeader),
        ];

        List<string?> usings = [.. XDocument.Load(Path.Combine(SourceTree.Root, "src/Client/KRaftSharp.Client.targets"))
            .Descendants("Using").Select(item => (string?)item.Attribute("Include"))];

        Assert.All(types, type => Assert.Contains(type.Namespace, usings));
    }

    [Theory]
    [InlineData("Configuration/ClientOptions.cs")]
    [InlineData("Producer/ProducerOptions.cs")]
    [InlineData("Consumer/ConsumerOptions.cs")]
    [InlineData("Sharing/ShareConsumerOptions.cs")]
    public void Options_WithAnInitialValue_NameItInTheirSummary(string file) => Assert.Empty(
        SourceTree.Parse("src/Client/" + file).DescendantNodes().OfType<PropertyDeclarationSyntax>()
            .Where(option => option.Initializer is { } initial && initial.Value.ToString() != "\"\""
                && !option.GetLeadingTrivia().ToFullString().Contains("default", StringComparison.OrdinalIgnoreCase))
            .Select(option => option.Identifier.Text));
}
