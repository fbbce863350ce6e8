using System.Text;
using KRaftSharp.Broker.Events;
using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Compression;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Registry.Api;
using KRaftSharp.Server.Admin.Health;
using KRaftSharp.Server.SchemaRegistry;
using KRaftSharp.Tests.Unit.Registry;
using PartitionResult = KRaftSharp.Protocol.Messages.ProduceResponse.PartitionProduceResponse;

namespace KRaftSharp.Tests.Unit.Broker.Validation;

/// <summary>Broker 1 leads the topic, and broker 2 serves the registry's requests.</summary>
public sealed class SchemaValidationTests
{
    private const string ById = "confluent.value.schema.validation=true";
    private const string ByPayload = "kraftsharp.schema.validation=payload";
    private const string Strict = "kraftsharp.schema.validation.strict";
    private const string Subject = "orders-value";
    private const string Avro = "{'type':'record','name':'shop.Order','fields':[{'name':'count','type':'int'}]}";
    private const string Json = "{'title':'Order','properties':{'count':{'type':'integer'}}}";

    private readonly ManualCluster _cluster = new();

    private TopicTraffic Traffic => _cluster.Nodes[1].Replicas!.Traffic.Single(one => one.Topic == Orders.Name);

    private IEnumerable<NodeEvent> Refusals => _cluster.Nodes[1].Watching.Events.Read(EventKinds.Refusal).Events;

    [Theory]
    [InlineData(ById)]
    [InlineData("redpanda.value.schema.id.validation=true confluent.value.schema.validation=false")]
    [InlineData("kraftsharp.schema.validation=id")]
    public void Id_OfTheSubjectOrOfAnother_PassesOrIsNamed(string config)
    {
        _cluster.WithOrders(config);
        (int own, int other) = (Register(Subject, Avro), Register("other-value", "'string'"));

        PartitionResult refused = Send(Batch([Framed(own, 2), Framed(other, 0), "text"u8.ToArray(), []]));

        Assert.Equal(ErrorCode.InvalidRecord, refused.ErrorCode);
        Assert.Equal([1, 2, 3], refused.RecordErrors.Select(one => one.BatchIndex));
        Assert.Equal(
            "Record 1 of the batch: the value has the schema id 2, which is not registered in subject 'orders-value'.",
            refused.RecordErrors[0].BatchIndexErrorMessage);
        Assert.Contains("no schema id", refused.RecordErrors[1].BatchIndexErrorMessage);
        Assert.Equal((3, 0), (Traffic.SchemaRefusals, _cluster.Log(1).LogEndOffset));
        Assert.Equal(ErrorCode.None, Send(Batch([Framed(own, 0xFF), null])).ErrorCode);
    }

    [Theory]
    [InlineData(CompressionCodec.None)]
    [InlineData(CompressionCodec.Lz4)]
    public void Payload_Wrong_NamesTheFieldAndTellsOneEvent(CompressionCodec codec)
    {
        _cluster.WithOrders($"{ById} {ByPayload}");
        int id = Register(Subject, Avro);
        byte[] batch = Batch([Framed(id, 2), Framed(id, 0xFF)], new() { Compression = codec });

        Send(batch);
        PartitionResult refused = Send(batch);

        Assert.Equal(
            "Record 1 of the batch: the value does not match version 1 of subject 'orders-value' (id 1): field count: "
            + "the data ends in the middle of a value.",
            refused.ErrorMessage);
        Assert.Contains("field count", Assert.Single(Refusals, one => one.Client == "test").Why);
        Assert.Equal(ErrorCode.None, Send(Batch([Framed(id, 2)], new() { Compression = codec })).ErrorCode);
    }

    [Fact]
    public void Report_InvalidRecords_AreWrittenAndCounted()
    {
        _cluster.WithOrders($"{ById} kraftsharp.schema.validation=report");
        int id = Register(Subject, Avro);

        PartitionResult result = Send(Batch([Framed(id, 2), Framed(id), Framed(99), [1]]));

        Assert.Equal((ErrorCode.None, 0, 3), (result.ErrorCode, Traffic.SchemaRefusals, Traffic.SchemaMismatches));
        Assert.Contains("field count", Refusals.First(one => one.Client == "test").Why);
    }

    [Fact]
    public void Report_SeveralCauses_NamesEachAndCountsThemApart()
    {
        _cluster.WithOrders("kraftsharp.schema.validation=report");
        Register(Subject, "{'properties':{'tags':{'items':{'type':'string'}},'a1':false,'a2':false}}", "JSON");

        Send(Batch([Text("{'tags':[1]}"), Text("{'a1':1}"), Text("{'tags':[2]}")]));
        Array.ForEach(["{'tags':['x',1]}", "{'a2':1}", "{'tags':[1]}"], json => Send(Batch([Text(json)])));
        _cluster.Advance(70_000);

        Assert.Equal(
            ["tags 1", "a1 1", "a2 1", "tags 2"],
            Refusals.Where(one => one.Client == "test")
                .Select(one => $"{one.Why!.Split("property ")[1].Split(':')[0]} {one.Count}"));
        Assert.Equal(6, Traffic.SchemaMismatches);
    }

    [Fact]
    public void Report_MoreCausesThanTheLimit_SaysSoAndNamesANewOneLater()
    {
        _cluster.WithOrders("kraftsharp.schema.validation=report");
        Register(Subject, "{'additionalProperties':false}", "JSON");

        Send(Batch([.. Enumerable.Range(0, 30).Select(number => Text($"{{'p{number}':1}}"))]));
        NodeEvent[] told = [.. Refusals.Where(one => one.Client == "test")];
        _cluster.Advance(70_000);
        Send(Batch([Text("{'late':1}")]));

        Assert.Equal(11, told.Length);
        Assert.Contains("At most 10 causes", told[^1].Why);
        Assert.Contains("property late", Refusals.Last().Why);
    }

    [Theory]
    [InlineData("{'to':{}}", null)]
    [InlineData("{'to':{},'tax':1,'card':{'number':'1'},'old':1}", null)]
    [InlineData("{'tax':'abc'}", "property tax: a string is not of type number")]
    [InlineData("{'to':{'city':1}}", "property to: property city: a number")]
    [InlineData("{'card':{}}", "property card: property number is missing")]
    public void PlainJson_ThatAnOpenEarlierVersionTakes_MustSatisfyThePropertiesOfTheLatest(string json, string? error)
    {
        const string Latest = "{'type':'object','additionalProperties':false,'required':['currency'],"
            + "'dependencies':{'tax':['currency']},'properties':{'currency':{'type':'string'},'tax':{'type':'number'},"
            + "'to':{'type':'object','required':['city'],'properties':{'city':{'type':'string'}}},"
            + "'card':{'type':'object','required':['number']}}}";
        _cluster.WithOrders(ByPayload);
        Call($"PUT /config/{Subject}", "{'compatibility':'FORWARD'}");
        Register(Subject, "{'type':'object','properties':{'to':{'type':'object'}}}", "JSON");
        Register(Subject, Latest, "JSON");

        PartitionResult result = Send(Batch([Text(json)]));

        Assert.Equal(error is null ? 1 : 0, Traffic.SchemaMismatches);
        Assert.Contains(error ?? "", result.ErrorMessage ?? "");
    }

    [Theory]
    [InlineData("TopicNameStrategy", "orders-key")]
    [InlineData("io.confluent.kafka.serializers.subject.RecordNameStrategy", "p.Second")]
    [InlineData("TopicRecordNameStrategy", "orders-p.Second")]
    public void Key_WithItsIdInAHeader_NeedsTheSubjectOfTheStrategy(string strategy, string subject)
    {
        const string File = "syntax = 'proto3'; package p; message First {} message Second { int32 n = 1; }";
        _cluster.WithOrders($"confluent.key.schema.validation=true confluent.key.subject.name.strategy={strategy}");
        int id = Register("elsewhere", File, "PROTOBUF");
        using RecordBatchBuilder builder = new();
        builder.Append(0, new byte[] { 8, 1 }, "text"u8.ToArray(), [new("__key_schema_id", Framed(id, 2, 2))]);
        byte[] batch = builder.Build().ToArray();

        Assert.Contains($"the key has the schema id 1, which is not registered in subject '{subject}'", Why(batch));
        Register(subject, File, "PROTOBUF");
        Assert.Equal(ErrorCode.None, Send(batch).ErrorCode);
    }

    [Theory]
    [InlineData("PUT /config/orders-value", "{'alias':'shared'}")]
    [InlineData(
        "POST /associations",
        "{'resourceName':'orders','resourceNamespace':'n','resourceId':'1','associations':[{'subject':'shared'}]}")]
    public void Id_OfAnAliasOrAnAssociation_Passes(string line, string body)
    {
        _cluster.WithOrders(ById);
        byte[] batch = Batch([Framed(Register("shared", Avro))]);
        Assert.Equal(ErrorCode.InvalidRecord, Send(batch).ErrorCode);

        Call(line, body);

        Assert.Equal(ErrorCode.None, Send(batch).ErrorCode);
    }

    [Fact]
    public void Key_WithoutASchema_PassesOnlyInATombstone()
    {
        _cluster.WithOrders("confluent.key.schema.validation=true");
        using RecordBatchBuilder builder = new();
        builder.Append(0, Text("alice"), null);
        builder.Append(0, Text("alice"), Text("tea"));

        Assert.Equal(1, Assert.Single(Send(builder.Build().ToArray()).RecordErrors).BatchIndex);
    }

    [Fact]
    public void Id_InTheTopicsContext_Passes()
    {
        _cluster.WithOrders($"{ById} confluent.schema.validation.context.name=shop");
        byte[] batch = Batch([Framed(Register(Subject, Avro))]);
        Assert.Contains("subject ':.shop:orders-value'", Why(batch));

        Register(":.shop:orders-value", Avro);

        Assert.Equal(ErrorCode.None, Send(batch).ErrorCode);
    }

    [Fact]
    public void PlainJson_WithoutConfluentsSetting_IsCheckedAgainstTheLatestVersion()
    {
        _cluster.WithOrders(ByPayload);
        Call($"PUT /config/{Subject}", "{'compatibility':'NONE'}");
        Register(Subject, Json, "JSON");
        (byte[] number, byte[] text) = (Batch([Text("{'count':1}")]), Batch([Text("{'count':'1'}")]));
        Assert.Equal(ErrorCode.None, Send(number).ErrorCode);
        Assert.Contains("property count: a string is not of type integer", Why(text));

        Register(Subject, Json.Replace("integer", "string"), "JSON");

        Assert.Equal(ErrorCode.None, Send(text).ErrorCode);
        Assert.Contains("version 2", Why(number));
        Alter("confluent.value.schema.validation", "true");
        Assert.Contains("no schema id", Why(text));
    }

    [Theory]
    [InlineData("BACKWARD", ",'default':'EUR'", true)]
    [InlineData("FULL_TRANSITIVE", ",'default':'EUR'", true)]
    [InlineData("NONE", ",'default':'EUR'", true)]
    [InlineData("FORWARD", "", true)]
    [InlineData("NONE", "", false)]
    public void PlainJson_OfAnEarlierVersion_PassesAfterCompatibleChangesUntilItIsDeleted(
        string level, string more, bool isCompatible)
    {
        _cluster.WithOrders(ByPayload);
        Call($"PUT /config/{Subject}", $"{{'compatibility':'{level}'}}");
        string loose = "{'type':'object','properties':{'currency':{'type':'string'" + more + "}}}";
        string tight = loose.Replace("'properties'", "'required':['currency'],'properties'");
        Array.ForEach([loose, tight, "{'title':'T'," + tight[1..]], schema => Register(Subject, schema, "JSON"));
        byte[] mixed = Batch([Text("{}"), Text("{'currency':'CHF'}"), Text("{}")]);

        Assert.Equal(isCompatible ? 0 : 2, Send(mixed).RecordErrors.Count);
        Assert.True(Traffic.SchemaMismatches == 2 || !isCompatible, "the records of version 1 are reported");
        foreach (string next in isCompatible ? ["FORWARD", "FULL"] : new[] { "BACKWARD" })
        {
            Call($"PUT /config/{Subject}", $"{{'compatibility':'{next}'}}");
            _cluster.Advance(1100);
            Assert.Equal(isCompatible ? 0 : 2, Send(mixed).RecordErrors.Count);
        }

        Assert.Contains("version 3", Why(Batch([Text("{'currency':1}")])));
        Call($"DELETE /subjects/{Subject}/versions/1");
        _cluster.Advance(1100);
        Assert.Contains("currency is missing", Why(mixed));
    }

    [Theory]
    [InlineData("{'pattern':'^[A-Z]{3}$'}", @"'EUR\r\n'", @"'EUR\n\n'")]
    [InlineData("{'oneOf':[{'type':'integer'},{'type':'number'}]}", "20.0", "20")]
    public void Json_ThatOnlyASerializerFindsValid_IsReportedIfItHasAnIdAndTheTopicIsLenient(
        string schema, string tolerated, string wrong)
    {
        _cluster.WithOrders(ByPayload);
        byte[] frame = Framed(Register(Subject, schema, "JSON"));
        byte[] batch = Batch([[.. frame, .. Text(tolerated)]]);

        Assert.Equal((ErrorCode.None, 1L), (Send(batch).ErrorCode, Traffic.SchemaMismatches));
        Assert.Equal(2, Send(Batch([[.. frame, .. Text(wrong)], Text(tolerated)])).RecordErrors.Count);
        Alter(Strict, "true");
        Assert.Single(Send(batch).RecordErrors);
    }

    [Fact]
    public void LogicalType_Invalid_IsReportedUntilTheTopicIsStrict()
    {
        _cluster.WithOrders(ByPayload);
        int id = Register(Subject, Avro.Replace("'int'", "{'type':'int','logicalType':'time-millis'}"));
        byte[] batch = Batch([Framed(id, 2), Framed(id, 1), Framed(id, 3)]);

        // The first batch waits for the registry, and the second is checked on the connection's thread.
        Assert.All([Send(batch), Send(batch)], result => Assert.Equal(ErrorCode.None, result.ErrorCode));
        Assert.Equal(4, Traffic.SchemaMismatches);
        Assert.Contains("not a valid time-millis", Assert.Single(Refusals, one => one.Client == "test").Why);
        Assert.Contains("the data ends", Why(Batch([Framed(id, 1), Framed(id)])));
        Alter(Strict, "true");
        Assert.Equal([1, 2], Send(batch).RecordErrors.Select(one => one.BatchIndex));
        Assert.Equal(4, Traffic.SchemaMismatches);
    }

    [Fact]
    public void Id_BesidePlainJson_IsReportedUntilTheTopicForbidsIt()
    {
        _cluster.WithOrders($"{ByPayload} {Strict}=true");
        int id = Register(Subject, Json, "JSON");
        byte[] framed = Batch([Framed(id, Text("{}"))]);
        using RecordBatchBuilder inHeader = new();
        inHeader.Append(0, null, Text("{}"), [new("__value_schema_id", Framed(id))]);

        Assert.Equal((ErrorCode.None, 0), (Send(framed).ErrorCode, Traffic.SchemaMismatches));
        Send(Batch([Text("{}")]));
        Assert.Equal((ErrorCode.None, 1), (Send(framed).ErrorCode, Traffic.SchemaMismatches));
        Alter(Strict, "plain-json");
        Assert.Contains("the value begins with a schema id", Why(framed));
        Assert.Equal(ErrorCode.None, Send(inHeader.Build().ToArray()).ErrorCode);
    }

    [Fact]
    public void Message_OfAFileThatIsRegisteredUnderItsFirstMessage_Passes()
    {
        _cluster.WithOrders($"{ById} {ByPayload} confluent.value.subject.name.strategy=TopicRecordNameStrategy");
        int id = Register(
            "orders-p.First", "syntax = 'proto3'; package p; message First {} message Second { int32 n = 1; }",
            "PROTOBUF");

        Assert.Equal(ErrorCode.None, Send(Batch([Framed(id, 2, 2, 0x08, 1)])).ErrorCode);
        Assert.Contains("message p.Second: field n", Why(Batch([Framed(id, 2, 2, 0x0A, 0)])));
    }

    [Fact]
    public void Id_FirstOfTheRegistryWhileTheLeadersMetadataLags_IsNotRefused()
    {
        _cluster.WithOrders(ById);
        _cluster.PauseReplication(1, isMetadata: true);
        _cluster.Advance(600);
        CreateSchemasOn(broker: 2);
        Pending<ProduceResponse> early = _cluster.Connect().Produce(Batch([Framed(Register(Subject, Avro))]));
        Assert.Null(early.Response);

        _cluster.ResumeReplication(1, isMetadata: true);

        early.Await();
        Assert.Equal(ErrorCode.None, early.Result().ErrorCode);
    }

    [Fact]
    public void Batches_BehindOneThatWaitsForALookup_KeepTheirOrder()
    {
        _cluster.WithOrders(ById);
        int known = Register(Subject, Avro);
        Send(Batch([Framed(known)]));
        int fresh = Register(Subject, Avro.Replace("'int'", "'long'"));
        ManualConnection connection = _cluster.Connect();
        List<long> offsets = [];

        _cluster.Run(() => Array.ForEach([known, fresh, known], id => connection.Enqueue(
            RequestOf(Batch([Framed(id)])), 12,
            response => offsets.Add(((ProduceResponse)response).Responses[0].PartitionResponses[0].BaseOffset))));
        _cluster.AdvanceUntil(() => offsets.Count == 3);

        Assert.Equal([1, 2, 3], offsets);
    }

    [Fact]
    public void Outage_OfTheRegistrysTopic_PassesKnownIdsAndKeepsTheSequences()
    {
        _cluster.WithOrders(ById, replicas: 1);
        CreateSchemasOn(broker: 3);
        int known = Register(Subject, Avro);
        Send(Batch([Framed(known)]));
        int fresh = Register(Subject, Avro.Replace("'int'", "'long'"));
        (byte[] first, byte[] second) = (Batch([Framed(fresh)], Sequence(0)), Batch([Framed(known)], Sequence(1)));
        _cluster.Fence(3);
        _cluster.Advance(3000);

        Assert.Equal(ErrorCode.None, Send(Batch([Framed(known)])).ErrorCode);
        Assert.Equal(ErrorCode.InvalidRecord, Send(Batch([[1]])).ErrorCode);
        PartitionResult waiting = Send(first);
        Assert.Equal(ErrorCode.NotEnoughReplicas, waiting.ErrorCode);
        Assert.Contains("_schemas: it has no leader", waiting.ErrorMessage);
        Assert.Equal(ErrorCode.NotEnoughReplicas, Send(second).ErrorCode);
        _cluster.Run(() => _cluster.Nodes[3].SetOperatorFence(false));
        _cluster.Advance(5000);
        Assert.Equal([2, 3], [Send(first).BaseOffset, Send(second).BaseOffset]);
    }

    [Fact]
    public void Retry_OfABatchFromBeforeTheValidation_Succeeds()
    {
        _cluster.WithOrders();
        byte[] batch = Batch([[1]], Sequence(0));
        Send(batch);

        Alter("confluent.value.schema.validation", "true");

        Assert.Equal((ErrorCode.None, 0), (Send(batch).ErrorCode, Traffic.SchemaRefusals));
        Assert.Equal(ErrorCode.InvalidRecord, Send(Batch([[1]], Sequence(1))).ErrorCode);
        Assert.Equal(1, _cluster.Log(1).LogEndOffset);
    }

    [Fact]
    public void Batch_DamagedOnItsWay_GetsTheErrorThatIsRetried()
    {
        _cluster.WithOrders(ById);
        byte[] batch = Batch([Framed(Register(Subject, Avro))]);
        batch[^2] ^= 0x40;

        Assert.Equal(ErrorCode.CorruptMessage, Send(batch).ErrorCode);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public void Check_TooCostly_NamesTheRecordOrAsksForSmallerBatches()
    {
        _cluster.WithOrders(ByPayload);
        Register(Subject, @"{'not':{'pattern':'^(a+)+\\1$'}}", "JSON");
        static byte[] Letters(int count) => Text($"'{new string('a', count)}!'");

        Assert.Contains("Record 1 of the batch: it is too costly to check", Why(Batch([Letters(1), Letters(40)])));
        Assert.Equal(ErrorCode.None, Send(Batch([Letters(17)])).ErrorCode);
        Assert.Equal(ErrorCode.MessageTooLarge, Send(Batch([.. Enumerable.Repeat(Letters(17), 500)])).ErrorCode);
    }

    [Fact]
    public void Deletion_OfAnEnforcedSubject_WarnsAndRefusesOnlyAfterAPermanentOne()
    {
        _cluster.WithOrders(ById);
        byte[] batch = Batch([Framed(Register(Subject, Avro))]);
        Register("other-value", Avro);

        Assert.Null(Call("DELETE /subjects/other-value").Warning);
        Assert.Equal("[\"orders\"]", Encoding.UTF8.GetString(Call($"GET /subjects/{Subject}/topics").Body));
        Assert.Contains("schema validation of orders", Call($"DELETE /subjects/{Subject}").Warning);
        Assert.Equal(ErrorCode.None, Send(batch).ErrorCode);
        Assert.Contains("will be refused", Call($"DELETE /subjects/{Subject}?permanent=true").Warning);
        _cluster.Advance(1100);
        Assert.Equal(ErrorCode.InvalidRecord, Send(batch).ErrorCode);
    }

    [Theory]
    [InlineData("_schemas", "cleanup.policy", "compact")]
    [InlineData("dlq.orders", "errors.deadletterqueue.group.enable", "true")]
    [InlineData("custom", "confluent.value.subject.name.strategy", "com.example.Strategy")]
    public void Topic_ThatMustNotValidate_IsNotCreated(string name, string key, string value)
    {
        CreateTopicsRequest.CreatableTopic topic = new() { Name = name, NumPartitions = 1, ReplicationFactor = 1 };
        topic.Configs.Add(new() { Name = key, Value = value });
        topic.Configs.Add(new() { Name = "confluent.value.schema.validation", Value = "true" });

        var response = _cluster.Call<CreateTopicsResponse>(new CreateTopicsRequest { Topics = [topic] });

        Assert.Equal(ErrorCode.InvalidConfig, response.Topics[0].ErrorCode);
    }

    [Fact]
    public void Health_BrokerThatCannotValidate_IsNamedOnlyWithAReplicaOfAValidatedTopic()
    {
        _cluster.WithOrders(replicas: 2);
        Assert.Empty(ValidationHealth.Reasons(_cluster.Nodes[1].Image, [2]));

        Alter("kraftsharp.schema.validation", "payload");

        Assert.Empty(ValidationHealth.Reasons(_cluster.Nodes[1].Image, [3]));
        Assert.Equal("validation-skipped", Assert.Single(ValidationHealth.Reasons(_cluster.Nodes[1].Image, [2])).Code);
    }

    private static byte[] Framed(int id, params byte[] payload) => [0, 0, 0, 0, (byte)id, .. payload];

    private static byte[] Text(string json) => Encoding.UTF8.GetBytes(json.Replace('\'', '"'));

    private static RecordBatchOptions Sequence(int sequence) =>
        new() { ProducerId = 7, ProducerEpoch = 0, BaseSequence = sequence };

    private static byte[] Batch(byte[]?[] values, RecordBatchOptions? options = null)
    {
        using RecordBatchBuilder builder = new(options);
        Array.ForEach(values, value => builder.Append(0, null, RecordHeader.NullIfNoArray(value)));
        return builder.Build().ToArray();
    }

    private static ProduceRequest RequestOf(byte[] batch) => new()
    {
        Acks = Orders.AcksAll,
        TimeoutMs = Orders.TimeoutMs,
        TopicData = [new() { Name = Orders.Name, PartitionData = [new() { Records = batch }] }],
    };

    private PartitionResult Send(byte[] batch) =>
        _cluster.Call<ProduceResponse>(RequestOf(batch), version: 12).Responses[0].PartitionResponses[0];

    private string? Why(byte[] batch)
    {
        PartitionResult result = Send(batch);
        Assert.Equal(ErrorCode.InvalidRecord, result.ErrorCode);
        return result.ErrorMessage;
    }

    private int Register(string subject, string schema, string type = "AVRO")
    {
        RegistryResponse response =
            Call($"POST /subjects/{subject}/versions", MemoryRegistry.Body(schema, $"'schemaType':'{type}'"));
        return (int)System.Text.Json.Nodes.JsonNode.Parse(response.Body)!["id"]!;
    }

    private RegistryResponse Call(string line, string body = "")
    {
        RegistryResponse? response = null;
        _cluster.Run(() => _ = CallAsync());
        _cluster.AdvanceUntil(() => response is not null);
        Assert.True(response!.Status == 200, Encoding.UTF8.GetString(response.Body));
        return response;

        async Task CallAsync() => response = await _cluster.Nodes[2].Part<RegistryPart>()!.Registry.Api
            .HandleAsync(MemoryRegistry.RequestOf(line, body));
    }

    private void CreateSchemasOn(int broker)
    {
        CreateTopicsRequest.CreatableTopic topic =
            new() { Name = "_schemas", NumPartitions = -1, ReplicationFactor = -1 };
        topic.Assignments.Add(new() { BrokerIds = [broker] });
        topic.Configs.Add(new() { Name = "cleanup.policy", Value = "compact" });
        _cluster.Call<CreateTopicsResponse>(
            new CreateTopicsRequest { TimeoutMs = Orders.TimeoutMs, Topics = [topic] }, node: 2);
    }

    private void Alter(string key, string value)
    {
        IncrementalAlterConfigsRequest request = new();
        request.Resources.Add(
            new() { ResourceType = 2, ResourceName = Orders.Name, Configs = [new() { Name = key, Value = value }] });
        Assert.Equal(ErrorCode.None, _cluster.Call<IncrementalAlterConfigsResponse>(request).Responses[0].ErrorCode);
        _cluster.Advance(600);
    }
}
