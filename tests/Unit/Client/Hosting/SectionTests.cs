using System.Reflection;
using System.Text;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Configuration;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Consumer.Assignors;
using KRaftSharp.Client.Hosting;
using KRaftSharp.Client.Hosting.Sections;
using KRaftSharp.Client.Producer;
using KRaftSharp.Client.Security;
using KRaftSharp.Client.Sharing;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;

namespace KRaftSharp.Tests.Unit.Client.Hosting;

/// <summary>Options from a .NET configuration.</summary>
public sealed class SectionTests
{
    private static readonly string[] NotScalar = ["Tls", "Sasl", "Loggers", "Interceptors", "Partitioner", "Assignors"];

    /// <summary>A new option fails here until a section can set it.</summary>
    [Theory]
    [InlineData(typeof(ProducerOptions))]
    [InlineData(typeof(ConsumerOptions))]
    [InlineData(typeof(ShareConsumerOptions))]
    [InlineData(typeof(AdminOptions))]
    public void Section_EachOptionByItsName_IsSet(Type type)
    {
        ClientOptions defaults = Read(type, []);
        foreach (PropertyInfo option in type.GetProperties().Where(it => !NotScalar.Contains(it.Name)))
        {
            foreach (object value in OtherValues(option, option.GetValue(defaults)))
            {
                Dictionary<string, string?> entries = Companions(option.Name, value);
                entries[option.Name.ToUpperInvariant()] = $"{value}";

                Assert.Equal((option.Name, value), (option.Name, option.GetValue(Read(type, entries))!));
            }
        }
    }

    [Theory]
    [InlineData("""{"OffsetReset":"Earliest","SessionTimeout":"00:00:09","Assignors":["CooperativeSticky"]}""")]
    [InlineData("""{"AutoOffsetReset":"Earliest","SessionTimeoutMs":9000,"""
        + """ "PartitionAssignmentStrategy":"CooperativeSticky"}""")]
    [InlineData("""{"auto.offset.reset":"earliest","session.timeout.ms":9000,"Assignors":"cooperative-sticky"}""")]
    [InlineData("""{"AUTO_OFFSET_RESET":"EARLIEST","SESSIONTIMEOUTMS":"9000","assignors":"cooperativesticky"}""")]
    public void Worker_OurNamesConfluentsAndKafkas_GiveTheSameConsumer(string consumer)
    {
        ConsumerOptions options = Worker($$$"""{"Kafka":{"Consumer":{{{consumer}}} }}""").Consumer;

        Assert.Equal((OffsetReset.Earliest, TimeSpan.FromSeconds(9)), (options.OffsetReset, options.SessionTimeout));
        Assert.Equal([PartitionAssignors.CooperativeSticky], options.Assignors);
    }

    [Fact]
    public void Worker_Layers_TheNearestWinsAndALoginStaysWithItsCluster()
    {
        const string Shared = """
            "Kafka":{"BootstrapServers":"file:1","SecurityProtocol":"SaslSsl","Linger":"00:00:00.020","ClientId":"top",
              "Sasl":{"Mechanism":"ScramSha512","UserName":"u","Password":"a,b"},"Tls":{"VerifyHostName":false},
              "Consumer":{"ClientId":"consumer","GroupId":"other","MaxPollRecords":7},
            """;

        ResilientConsumerOptions own = Worker(
            "{" + Shared + """ "Workers":{"g":{"Topics":"a, b","RetryDelays":[],"Consumer":{"ClientId":"own"}}}}}""");
        ConsumerOptions apart = Worker(
            "{" + Shared + """ "Workers":{"g":{"Consumer":{"BootstrapServers":"far:1"}}}}}""").Consumer;

        ConsumerOptions near = own.Consumer;
        Assert.Equal(("s:1", "g", "own", 7), (near.BootstrapServers, near.GroupId, near.ClientId, near.MaxPollRecords));
        Assert.Equal(
            (SecurityProtocol.SaslSsl, SaslMechanism.ScramSha512, "a,b", false),
            (near.SecurityProtocol, near.Sasl!.Mechanism, near.Sasl.Password, near.Tls.VerifyHostName));
        Assert.Equal(["a", "b"], own.Topics);
        Assert.Empty(own.Delays);
        Assert.Equal("far:1", apart.BootstrapServers);
        Assert.Null(apart.Sasl);
    }

    [Theory]
    [InlineData("""{"Consumer":{"OfsetReset":"Earliest"}}""", "Kafka:Consumer:OfsetReset: ConsumerOptions has no")]
    [InlineData("""{"Consumer":{"Linger":"00:00:01"}}""", "Kafka:Consumer:Linger: ConsumerOptions has no")]
    [InlineData("""{"Sasl":{"Pasword":"secret"}}""", "Kafka:Sasl:Pasword: ")]
    [InlineData("""{"RequestTimeout":20}""", "Kafka:RequestTimeout: '20' is not a duration")]
    [InlineData("""{"RequestTimeout":"24:00:00"}""", "is not a duration")]
    [InlineData("""{"Consumer":{"MaxPollRecords":0}}""", "Kafka:Consumer:MaxPollRecords: Invalid value 0")]
    [InlineData("""{"Workers":{"g":{"RetryDelays":["00:00:01",20]}}}""", "g:RetryDelays: '20' is not a duration")]
    [InlineData("""{"Workers":{"g":{"RetryDelay":"00:00:01"}}}""", "g:RetryDelay: a worker has no such option")]
    [InlineData("""{"Workers":{"g":{"MaxConcurrency":"many"}}}""", "g:MaxConcurrency: 'many' is not a whole number")]
    [InlineData("""{"Workers":{"g":{"DeadLetterTopic":"t"}}}""", "Workers:g: DeadLetterTopic must not")]
    public void Worker_WrongEntry_IsNamedByItsPath(string kafka, string expected)
    {
        string message = Assert.Throws<KafkaConfigException>(() => Worker($$"""{"Kafka":{{kafka}} }""")).Message;

        Assert.Contains(expected, message, StringComparison.OrdinalIgnoreCase);
        Assert.DoesNotContain("secret", message);
    }

    [Fact]
    public void Binder_Lists_ReplaceTheDefaults()
    {
        ResilientConsumerOptions set = Json(
            """{"Consumer":{"Assignors":["Sticky"]},"Topics":["t"],"RetryDelays":["00:00:01","00:00:02"]}""")
            .Get<ResilientConsumerOptions>()!;
        ResilientConsumerOptions unset = Json("""{"Consumer":{"GroupId":"g"}}""").Get<ResilientConsumerOptions>()!;

        Assert.Equal([1, 2], set.Delays.Select(delay => delay.TotalSeconds));
        Assert.Equal([PartitionAssignors.Sticky], set.Consumer.Assignors);
        Assert.Equal([5, 60, 600], unset.Delays.Select(delay => delay.TotalSeconds));
        Assert.Equal(new ConsumerOptions().Assignors, unset.Consumer.Assignors);
        Assert.Equal("Topics must name at least one topic", unset.FindError());
        Assert.Empty(Json("""{"RetryDelays":[]}""").Get<ResilientConsumerOptions>()!.Delays);
    }

    [Theory]
    [InlineData("Linger", 20)]
    [InlineData("MaxBlock", 30)]
    public void Binder_DurationWithoutAUnit_IsExplained(string name, int number)
    {
        ProducerOptions options = Json($$"""{"{{name}}":{{number}} }""").Get<ProducerOptions>()!;

        Assert.Contains($"{number} means {number} days", Assert.Throws<KafkaConfigException>(options.Validate).Message);
    }

    private static IConfigurationRoot Json(string text) =>
        new ConfigurationBuilder().AddJsonStream(new MemoryStream(Encoding.UTF8.GetBytes(text))).Build();

    private static ResilientConsumerOptions Worker(string json)
    {
        IConfigurationRoot configuration = Json(json);
        configuration["ConnectionStrings:kafka"] = "s:1";
        using ServiceProvider provider = new ServiceCollection().AddSingleton<IConfiguration>(configuration)
            .AddKafka("kafka").BuildServiceProvider();
        return WorkerSection.Read(provider, configuration.GetSection("Kafka:Workers:g"), "g", ["t"]);
    }

    private static ClientOptions Read(Type type, Dictionary<string, string?> entries)
    {
        IConfigurationRoot configuration = new ConfigurationBuilder()
            .AddInMemoryCollection([new("BootstrapServers", "s:1"), new("GroupId", "g")])
            .AddInMemoryCollection(entries.Select(it => KeyValuePair.Create("Admin:" + it.Key, it.Value))).Build();
        ClientSections sections = new ClientSections(NullLoggerFactory.Instance).AddShared(configuration, "Admin");
        return type.Name switch
        {
            nameof(ProducerOptions) => sections.ToProducer(),
            nameof(ConsumerOptions) => sections.ToConsumer(),
            nameof(ShareConsumerOptions) => sections.ToShareConsumer(),
            _ => sections.ToAdmin(),
        };
    }

    private static IEnumerable<object> OtherValues(PropertyInfo option, object? current) =>
        (Nullable.GetUnderlyingType(option.PropertyType) ?? option.PropertyType, current) switch
        {
            // A producer has no calls with this timeout.
            _ when option.Name == "ApiTimeout" && option.ReflectedType == typeof(ProducerOptions) => [],
            ({ IsEnum: true } type, _) => Enum.GetValues(type).Cast<object>(),
            (var type, _) when type == typeof(string) => ["other:2"],
            (var type, _) when type == typeof(bool) => [true, false],
            (var type, _) when type == typeof(TimeSpan) => [(current as TimeSpan? ?? default) + new TimeSpan(10_000)],
            (_, long number) => [number - 1],
            (_, int number and > 1) => [number - 1],
            _ => [2],
        };

    private static Dictionary<string, string?> Companions(string name, object value) => (name, value) switch
    {
        (_, SecurityProtocol.SaslPlaintext or SecurityProtocol.SaslSsl) =>
            new() { ["SaslMechanism"] = "Plain", ["SaslUsername"] = "u" },
        (_, OffsetReset.ByDuration) => new() { ["OffsetResetDuration"] = "01:00:00" },
        ("OffsetResetDuration", _) => new() { ["OffsetReset"] = "ByDuration" },
        ("GroupRemoteAssignor", _) => new() { ["GroupProtocol"] = "Consumer" },
        _ => [],
    };
}
