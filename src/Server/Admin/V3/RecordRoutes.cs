using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Quorum.Acls;
using KRaftSharp.Quorum.Topics;
using KRaftSharp.Registry.Api;
using KRaftSharp.Server.Admin.Budget;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Admin.Json;
using KRaftSharp.Server.Admin.Kafka;
using KRaftSharp.Server.Admin.RegistryHttp;
using KRaftSharp.Server.Admin.Services;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;

namespace KRaftSharp.Server.Admin.V3;

/// <summary>Produces records over HTTP: one, a stream of them, or a batch.</summary>
internal sealed class RecordRoutes(AdminServices services)
{
    private const string Records = V3Scope.Root + "/topics/{topic_name}/records";
    private const int MaxBatchEntries = 10_000;
    private static readonly MinDataRate MinStreamRate = new(bytesPerSecond: 0.1, gracePeriod: TimeSpan.FromMinutes(5));

    public IEnumerable<AdminRoute> Routes =>
    [
        new("POST", Records, Right.WriteTopic,
            "Produces one record, or a stream of concatenated JSON objects. Returns one result each, in order.",
            StreamAsync)
        {
            Body = AdminJson.Default.ProduceBody, Response = AdminJson.Default.RecordResult,
            Query = [AdminQuery.DryRun],
        },
        new("POST", Records + ":batch", Right.WriteTopic, "Produces several records, with a separate result for each.",
            BatchAsync)
        {
            Body = AdminJson.Default.ProduceBatchBody, Response = AdminJson.Default.ProduceBatchResult, Success = 207,
            Query = [AdminQuery.DryRun],
        },
    ];

    private async ValueTask<AdminResponse> StreamAsync(AdminCall call)
    {
        string topic = services.Scope(call).Topic(services.Image).Name;
        if (call.Http.Features.Get<IHttpMinRequestBodyDataRateFeature>() is { } pace)
        {
            // A streaming client may pause between records.
            pace.MinDataRate = MinStreamRate;
        }

        using MemoryLease buffer = call.Budget.NewLease();
        JsonSequence bodies = new(call.Http.Request.Body, call.MaxBodyBytes, buffer);
        int count = 0;
        try
        {
            while (await bodies.NextAsync(call.Aborted) is { } json)
            {
                RecordResult response = await ProduceOneAsync(call, topic, json);
                response = response with { Message = response.Message ?? call.LateWarning };
                if (count++ == 0)
                {
                    call.Http.Response.ContentType = "application/json";
                }

                await JsonSerializer.SerializeAsync(
                    call.Http.Response.Body, response, AdminJson.Default.RecordResult, call.Aborted);
                await call.Http.Response.Body.WriteAsync("\r\n"u8.ToArray(), call.Aborted);
                await call.Http.Response.Body.FlushAsync(call.Aborted);
            }
        }
        catch (Exception error) when (error is AdminHttpException or BudgetException && count > 0)
        {
            // The status is already sent, so the error becomes the last entry of the stream.
            await JsonSerializer.SerializeAsync(
                call.Http.Response.Body, Failure(call, error), AdminJson.Default.RecordResult, call.Aborted);
            return AdminResponse.Written;
        }

        return count > 0 ? AdminResponse.Written : throw AdminHttpException.BadRequest("The body has no record");
    }

    private async Task<RecordResult> ProduceOneAsync(AdminCall call, string topic, ReadOnlyMemory<byte> json)
    {
        using MemoryLease memory = call.Budget.NewLease();
        using RegistryBudget budget = new(call.Budget);
        ProduceBody body = await call.ParseAsync(json, AdminJson.Default.ProduceBody, memory);
        return await services.Guard.IsLoggedInAsync(call)
            ? await TryProduceAsync(call, topic, body, new RequestWork(budget))
            : throw new AdminHttpException(401, 40101, "The session has ended");
    }

    private async ValueTask<AdminResponse> BatchAsync(AdminCall call)
    {
        string topic = services.Scope(call).Topic(services.Image).Name;
        ProduceBatchBody body = await call.ReadAsync(AdminJson.Default.ProduceBatchBody);
        if (body.Entries.Count is 0 or > MaxBatchEntries
            || body.Entries.DistinctBy(entry => entry.Id).Count() != body.Entries.Count)
        {
            throw new AdminHttpException(
                422, 42206, $"A batch must have 1 to {MaxBatchEntries} entries with unique ids");
        }

        List<ProduceBatchSuccess> successes = [];
        List<ProduceBatchFailure> failures = [];
        using RegistryBudget budget = new(call.Budget);
        RequestWork work = new(budget);
        foreach (ProduceBatchEntryBody entry in body.Entries)
        {
            call.Aborted.ThrowIfCancellationRequested();
            RecordResult response = await TryProduceAsync(call, topic, entry.Record, work);
            if (response.ErrorCode == 200)
            {
                successes.Add(new ProduceBatchSuccess(
                    entry.Id, services.ClusterId, topic, response.PartitionId!.Value, response.Offset,
                    response.Timestamp,
                    response.Key, response.Value));
            }
            else
            {
                failures.Add(new ProduceBatchFailure(entry.Id, response.ErrorCode, response.Message!));
            }
        }

        return AdminResponse.MultiStatus(
            new ProduceBatchResult(successes, failures), AdminJson.Default.ProduceBatchResult);
    }

    private async Task<RecordResult> TryProduceAsync(AdminCall call, string topic, ProduceBody body, RequestWork work)
    {
        try
        {
            var (key, keyResult) = await EncodeAsync(call, topic, "key", body.Key, work);
            var (value, valueResult) = await EncodeAsync(call, topic, "value", body.Value, work);
            List<RecordHeader> headers = [.. (body.Headers ?? []).Select(header => new RecordHeader(
                header.Name, header.Value is null ? null : FromBase64("headers", header.Value)))];
            ProducedRecord produced = await services.Records.ProduceAsync(
                topic, body.PartitionId, key, value, headers, body.Timestamp?.ToUnixTimeMilliseconds(), call.IsDryRun);
            if (call.IsDryRun)
            {
                return new RecordResult(
                    200, null, services.ClusterId, topic, produced.Partition, null, null, keyResult, valueResult);
            }

            return new RecordResult(
                200, null, services.ClusterId, topic, produced.Partition, produced.Offset,
                DateTimeOffset.FromUnixTimeMilliseconds(produced.TimestampMs), keyResult, valueResult);
        }
        catch (Exception error) when (error is AdminHttpException or BudgetException)
        {
            return Failure(call, error);
        }
    }

    private static RecordResult Failure(AdminCall call, Exception rejection)
    {
        AdminHttpException error = AdminHttpException.Of(rejection, call.Budget.Node);
        return new(error.Code, error.Message, null, null, null, null, null, null, null);
    }

    /// <summary>Converts a key or value to bytes, by a schema of the registry if it names one.</summary>
    private async ValueTask<(ReadOnlyMemory<byte>? Bytes, ProducedDataResult? Result)> EncodeAsync(
        AdminCall call, string topic, string what, ProduceDataBody? body, RequestWork work)
    {
        if (body is not { SchemaId: { } id, Type: null, Data: { } data })
        {
            return Encode(what, body);
        }

        call.Caller.Require(AclOperation.Read, AclResourceType.Topic, SchemasTopic.Name);
        try
        {
            (byte[] bytes, string type) = await services.Registry.Api.EncodeAsync(
                id, $"{topic}-{what}", JsonMarshal.GetRawUtf8Value(data).ToArray(), work);
            return (bytes, new ProducedDataResult(type == "JSON" ? "JSONSCHEMA" : type, bytes.Length));
        }
        catch (FormatException error)
        {
            throw AdminHttpException.BadRequest($"{what}: {error.Message}");
        }
    }

    /// <summary>Converts a key or value to bytes: BINARY from base64, STRING as UTF-8, JSON verbatim.</summary>
    private static (ReadOnlyMemory<byte>? Bytes, ProducedDataResult? Result) Encode(string what, ProduceDataBody? body)
    {
        // A JSON null means no data, for every type.
        if (body?.Data is not { } data)
        {
            return (null, null);
        }

        byte[] bytes = body.Type switch
        {
            "BINARY" => FromBase64(what, Text(what, data)),
            "STRING" => Encoding.UTF8.GetBytes(Text(what, data)),
            "JSON" or null => JsonMarshal.GetRawUtf8Value(data).ToArray(),
            var other =>
                throw AdminHttpException.BadRequest($"{what}: the type must be BINARY, STRING or JSON, not {other}"),
        };
        return (bytes, new ProducedDataResult(body.Type ?? "JSON", bytes.Length));
    }

    private static string Text(string what, JsonElement data) => data.ValueKind == JsonValueKind.String
        ? data.GetString()!
        : throw AdminHttpException.BadRequest($"{what}: data of this type must be a string");

    private static byte[] FromBase64(string what, string text)
    {
        try
        {
            return Convert.FromBase64String(text);
        }
        catch (FormatException)
        {
            throw AdminHttpException.BadRequest($"{what}: data is not base64");
        }
    }
}
