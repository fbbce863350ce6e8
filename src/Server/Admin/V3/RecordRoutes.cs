using System.Text.Json;
using KRaftSharp.Operations.Effects;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Quorum.Metadata;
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

    private static readonly AdminQuery[] Query =
        [RecordReview.Conform, AdminQuery.TopicId, AdminQuery.DryRun, EffectReview.Force];

    public IEnumerable<AdminRoute> Routes =>
    [
        new("POST", Records, Right.WriteTopic,
            "Produces one record, or a stream of concatenated JSON objects. Returns one result each, in order.",
            StreamAsync)
        {
            Body = AdminJson.Default.ProduceBody, Response = AdminJson.Default.RecordResult, Query = Query,
        },
        new("POST", Records + ":batch", Right.WriteTopic, "Produces several records, with a separate result for each.",
            BatchAsync)
        {
            Body = AdminJson.Default.ProduceBatchBody, Response = AdminJson.Default.ProduceBatchResult, Success = 207,
            Query = Query,
        },
    ];

    private DataEncoder Begin(AdminCall call)
    {
        TopicImage topic = services.Scope(call).Topic(services.Image);
        call.Review(TopicEffects.OfWrite(topic.Name));
        return new(services, call, topic);
    }

    private async ValueTask<AdminResponse> StreamAsync(AdminCall call)
    {
        DataEncoder data = Begin(call);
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
                RecordResult response = await ProduceOneAsync(call, data, json);
                response = response with
                {
                    Message = response is { ErrorCode: 200, Message: { } plain } && call.LateWarning is { } late
                        ? $"{plain} {late}"
                        : response.Message ?? call.LateWarning,
                };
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

    private async Task<RecordResult> ProduceOneAsync(AdminCall call, DataEncoder data, ReadOnlyMemory<byte> json)
    {
        using MemoryLease memory = call.Budget.NewLease();
        using RegistryBudget budget = new(call.Budget);
        ProduceBody body = await call.ParseAsync(json, AdminJson.Default.ProduceBody, memory);
        return await services.Guard.IsLoggedInAsync(call)
            ? await TryProduceAsync(call, data, body, new RequestWork(budget))
            : throw new AdminHttpException(401, 40101, "The session has ended");
    }

    private async ValueTask<AdminResponse> BatchAsync(AdminCall call)
    {
        DataEncoder data = Begin(call);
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
            RecordResult response = await TryProduceAsync(call, data, entry.Record, work);
            if (response.ErrorCode == 200)
            {
                successes.Add(new ProduceBatchSuccess(
                    entry.Id, services.ClusterId, data.Topic, response.PartitionId!.Value, response.Offset,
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

    private async Task<RecordResult> TryProduceAsync(
        AdminCall call, DataEncoder data, ProduceBody body, RequestWork work)
    {
        string topic = data.Topic;
        try
        {
            List<RecordHeader> headers = [.. (body.Headers ?? []).Select(header => new RecordHeader(
                header.Name, header.Value is null ? null : DataEncoder.FromBase64("headers", header.Value)))];
            var (key, keyResult, keyWarning) = await data.EncodeAsync(isKey: true, body, headers, work);
            var (value, valueResult, valueWarning) = await data.EncodeAsync(isKey: false, body, headers, work);
            RecordReview review = new(services, call, services.Kafka.Topic(topic), data);
            (int? partition, string? doubt) = await review.ReviewAsync(body.PartitionId, key, value, headers);
            string? warning = valueWarning ?? keyWarning ?? doubt;
            ProducedRecord produced = await services.Records.ProduceAsync(
                topic, partition, key, value, headers, body.Timestamp?.ToUnixTimeMilliseconds(), call.IsDryRun);
            if (call.IsDryRun)
            {
                return new RecordResult(
                    200, warning, services.ClusterId, topic, produced.Partition, null, null, keyResult, valueResult);
            }

            return new RecordResult(
                200, warning, services.ClusterId, topic, produced.Partition, produced.Offset,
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
}
