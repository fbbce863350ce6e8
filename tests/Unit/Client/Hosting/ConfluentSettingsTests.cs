using System.Reflection;
using Confluent.Kafka;
using KRaftSharp.Client.Configuration;
using KRaftSharp.Client.Hosting.Sections;
using Microsoft.Extensions.Configuration;

namespace KRaftSharp.Tests.Unit.Client.Hosting;

/// <summary>Walks the config classes of Confluent.Kafka, so that a new property fails here until it has a rule.
/// </summary>
public sealed class ConfluentSettingsTests
{
    private static readonly Dictionary<string, string> Refused = new()
    {
        ["SslCrlLocation"] = "not supported",
        ["SslEngineLocation"] = "not supported",
        ["PluginLibraryPaths"] = "not supported",
        ["SaslOauthbearerAssertionPrivateKeyPem"] = "not supported",
        ["SaslOauthbearerMetadataAuthenticationType"] = "not supported",
        ["GroupRemoteAssignor"] = "when group.protocol=CLASSIC",
        ["ShareAcknowledgementMode"] = "when group.protocol=CLASSIC",
    };

    [Theory]
    [InlineData(typeof(ProducerConfig), "Producer:")]
    [InlineData(typeof(ConsumerConfig), "Consumer:")]
    [InlineData(typeof(AdminClientConfig), "Admin:")]
    [InlineData(typeof(ProducerConfig), "")]
    [InlineData(typeof(ConsumerConfig), "")]
    public void Property_InAnyLetterCase_BindsOrIsRefusedWithItsReason(Type type, string section) =>
        Assert.All(PropertiesOf(type), property =>
        {
            Exception? error = Record.Exception(() => Read(
                section + property.Name.ToUpperInvariant(), $"{ValuesOf(property)[^1]}"));

            if (Refused.TryGetValue(property.Name, out string? reason))
            {
                Assert.Contains(reason, Assert.IsType<KafkaConfigException>(error).Message);
            }
            else
            {
                Assert.Null(error?.Message);
            }
        });

    [Theory]
    [InlineData(typeof(ProducerConfig), "Producer:")]
    [InlineData(typeof(ConsumerConfig), "Consumer:")]
    public void Enum_ByNameOrNumber_HasConfluentsMeaningOrAWarning(Type type, string section) => Assert.All(
        PropertiesOf(type).Where(it => TypeOf(it).IsEnum && !Refused.ContainsKey(it.Name)), property =>
        {
            foreach (Enum value in ValuesOf(property).Cast<Enum>())
            {
                var theirs = (Config)Activator.CreateInstance(type)!;
                property.SetValue(theirs, value);
                (string key, string text) = theirs.Single();
                string path = section + property.Name;
                bool isIgnored = key != "partitioner" && Read(path, $"{value}").Any(line => line.Contains(key))
                    && !key.StartsWith("sasl.", StringComparison.Ordinal);

                Assert.Equal(key, OptionNames.KeyOf(property.Name));
                Assert.All(isIgnored ? [] : (string[])[$"{value}", $"{value:D}"], given => Assert.Equal(
                    Plain(text),
                    Plain(OptionNames.ValueOf(property.Name, key, Section(path, given).GetSection(path)))));
            }

            static string Plain(string text) => text is "all" or "-1" ? "all" : OptionNames.Letters(text);
        });

    [Theory]
    [InlineData("Consumer:Acks", "All", "only a producer uses it")]
    [InlineData("Producer:EnableDeliveryReports", "false", "each send reports its result")]
    [InlineData("FetchQueueBackoffMs", "10", "a part of librdkafka")]
    public void Property_WithoutEffect_IsLogged(string path, string value, string reason) =>
        Assert.Contains(Read(path, value), line => line.Contains(reason));

    [Theory]
    [InlineData("Consumer:AutoOffsetReset", "3")]
    [InlineData("Consumer:OffsetReset", "1")]
    public void Number_NotOfConfluentsEnum_IsRefused(string path, string value) =>
        Assert.StartsWith(path, Assert.Throws<KafkaConfigException>(() => Read(path, value)).Message);

    private static IEnumerable<PropertyInfo> PropertiesOf(Type type) => type.GetProperties().Where(it => it.CanWrite);

    private static Type TypeOf(PropertyInfo property) =>
        Nullable.GetUnderlyingType(property.PropertyType) ?? property.PropertyType;

    private static object[] ValuesOf(PropertyInfo property) => TypeOf(property) switch
    {
        { IsEnum: true } type => [.. Enum.GetValues(type).Cast<object>()],
        { Name: nameof(Boolean) } => [true],
        { Name: nameof(Double) } => ["0.5"],
        { Name: nameof(String) } => ["text:1"],
        _ => [property.Name is "MaxInFlight" or "CompressionLevel" ? 5 : 10_000],
    };

    private static IConfigurationRoot Section(string path, string value) => new ConfigurationBuilder()
        .AddInMemoryCollection(
            [new("BootstrapServers", "s:1"), new("SaslMechanism", "Plain"), new("SaslUsername", "u")])
        .AddInMemoryCollection([new(path, value)]).Build();

    /// <summary>Reads the three clients that a host's start checks, and returns the warnings.</summary>
    private static string[] Read(string path, string value)
    {
        using RecordingLoggers loggers = new();
        IConfigurationRoot section = Section(path, value);
        new ClientSections(loggers).AddShared(section, ClientSections.Producer).ToProducer();
        new ClientSections(loggers).AddShared(section, ClientSections.Consumer).ToConsumer();
        new ClientSections(loggers).AddShared(section, ClientSections.Admin).ToAdmin();
        return [.. loggers.Messages];
    }
}
