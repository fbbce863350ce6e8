using KRaftSharp.Cli.Output;
using KRaftSharp.Cli.Records.Produce.Options;
using KRaftSharp.Client;
using KRaftSharp.Client.Producer;
using KRaftSharp.Client.SchemaRegistry;
using KRaftSharp.Operations;

namespace KRaftSharp.Cli.Records.Produce.Sending;

/// <summary>Receives a record, whose memory is valid until the task completes.</summary>
/// <param name="line">The line on which the record begins, or 0.</param>
internal delegate ValueTask RecordSink(ProducerRecord record, long line);

/// <summary>The third stage of <c>produce</c>: sends the records, and reports what became of them.</summary>
/// <param name="source">The input, whose position shows the progress.</param>
internal sealed class RecordSender(
    ToolContext context, ProduceRequest request, ProducerOptions options, Stream source, CancellationToken cancellation)
{
    private readonly DeliveryCounter _delivery = new();

    /// <summary>Returns the command's exit code.</summary>
    /// <param name="read">Passes all records to a sink.</param>
    /// <param name="beforeSummary">Ends the work that can still print a warning.</param>
    public async Task<int> RunAsync(Func<RecordSink, Task> read, Func<Task> beforeSummary)
    {
        FailedLines failed = new(context, _delivery, options, cancellation);
        try
        {
            await failed.DuringAsync(() => DeliverAsync(read, failed));
        }
        catch (KafkaException error) when (options.TransactionalId is not null && failed.HasRefusal)
        {
            throw new ToolException(
                "the transaction was not committed", "remove the cause, and send all lines again", error.Code);
        }
        catch (KafkaException error) when (failed.HasPrinted(error))
        {
            ReportStop(failed);
            return CommandErrors.Failed;
        }
        catch (Exception)
        {
            ReportStop(failed);
            throw;
        }

        await beforeSummary();
        if (context.Screen.IsJson)
        {
            context.Screen.Show(_delivery.Summary(request.Topic));
        }
        else if (!request.IsQuiet)
        {
            await context.Configuration.Error.WriteLineAsync(_delivery.ToString(), CancellationToken.None);
        }

        failed.List();
        if (failed.OtherError is { } other && !failed.HasPrinted(other))
        {
            throw other;
        }

        return _delivery.FirstError is null ? 0 : CommandErrors.Failed;
    }

    private void ReportStop(FailedLines failed)
    {
        if (options.TransactionalId is not null || context.Screen.IsJson)
        {
            return;
        }

        failed.List();
        if (_delivery.Acknowledged > 0 && !request.IsQuiet)
        {
            context.Warn($"sent {Amounts.Of(_delivery.Acknowledged, "record")} before the command stopped");
        }
    }

    private async Task DeliverAsync(Func<RecordSink, Task> read, FailedLines failed)
    {
        await using KafkaProducer producer = KafkaProducer.Create(
            options with { Partitioner = options.Partitioner ?? new FirstRoundPartitioner(Random.Shared.Next()) });
        await new DeliveryWatch(context, producer, _delivery).DuringAsync(
            options.TransactionalId is null ? SendAsync : () => InTransactionAsync(producer, SendAsync), cancellation);

        async Task SendAsync()
        {
            using ProgressLine progress = new(context.Configuration);
            await read((record, line) =>
            {
                _delivery.Posted++;
                _delivery.Bytes += RecordSizes.SizeOf(record);
                Show(progress);
                return producer.PostAsync(
                    record, failed.NewCallback(line, record.Value is { IsEmpty: true }), cancellation);
            });
            await producer.FlushAsync(cancellation);
        }
    }

    private async Task InTransactionAsync(KafkaProducer producer, Func<Task> send)
    {
        await producer.InitTransactionsAsync(cancellation);
        producer.BeginTransaction();
        try
        {
            await send();
            await producer.CommitTransactionAsync(cancellation);
        }
        catch (Exception error) when (error is FormatException or InvalidDataException or ToolException
            or SchemaRegistryException or KafkaException { IsAbortable: true })
        {
            await producer.AbortTransactionAsync(cancellation);
            throw;
        }
    }

    private void Show(ProgressLine progress)
    {
        // The bar would overwrite what the user types.
        if (progress.IsDue && (source.CanSeek || !context.Configuration.IsInputTerminal))
        {
            progress.Update(
                source.CanSeek ? source.Position : 0, source.CanSeek ? source.Length : 0,
                $"{Quantities.Count(_delivery.Acknowledged)} records, {Amounts.Bytes(_delivery.BytesPerSecond)}/s");
        }
    }
}
