using System.Text;
using KRaftSharp.Cli.Records.Produce.Encoders;
using KRaftSharp.Cli.Records.Produce.Options;
using KRaftSharp.Cli.Records.Produce.Reading;
using KRaftSharp.Cli.Records.Produce.Sending;
using KRaftSharp.Cli.Records.Produce.Target;
using KRaftSharp.Cli.Records.Schemas;
using KRaftSharp.Client;
using KRaftSharp.Client.Producer;
using KRaftSharp.Operations;
using KRaftSharp.Operations.Search.Matching;

namespace KRaftSharp.Cli.Records.Produce;

/// <summary>Passes the records of <c>produce</c> from stage to stage, and adds the line's number to each error.
/// </summary>
internal sealed class RecordFlow(
    ToolContext context, ProduceRequest request, ProduceInput input, RecordEncoder encoder, ProducedTopic topic,
    CancellationToken cancellation)
{
    private readonly ProducerRecord _template = new()
    {
        Topic = request.Topic,
        Partition = request.Partition,
        Key = request.Key is { } key ? encoder.Key(Encoding.UTF8.GetBytes(key)) : (ReadOnlyMemory<byte>?)null,
        Headers = request.Headers,
    };

    private ProducerRecord[]? _tombstones;
    private bool _isChecked;

    /// <summary>Replaces the input by the tombstones of the user's key.</summary>
    public async Task FindTombstonesAsync(RemoteSchemas schemas, ProducedForms forms)
    {
        bool isExact = request.Schema.KeyFormat is { } given
            ? given != SchemaRequest.BySchema
            : request.Format == RecordEncoding.Hex;
        Tombstones tombstones = new(context, schemas, _template, isExact ? null : new ShownKey(request.Key!))
        {
            IsVerbose = !request.IsQuiet && !context.Screen.IsJson,
        };
        _tombstones = request.Partition is null && request.Partitioner is null
            ? await tombstones.FindAsync(cancellation)
            : await tombstones.PlaceAsync(cancellation);
        forms.NoteTombstones(_tombstones);
        if (topic.Limits is { AreKnown: true, IsCompacted: false })
        {
            context.Warn($"warning: {RecordInput.IdleTombstoneWarning(request.Topic)}");
        }
    }

    /// <summary>Reads and encodes a whole file without sending it. Returns the number of its records.</summary>
    public async Task<long> CheckAsync(Func<ProducerRecord, ValueTask> check)
    {
        long records = await PassAsync(isTrial: true, (record, _) => check(record));
        _isChecked = true;
        return records;
    }

    /// <param name="check">Checks a record, unless its file has been checked.</param>
    public async Task RunAsync(Func<ProducerRecord, ValueTask> check, RecordSink send)
    {
        if (_tombstones is null)
        {
            await PassAsync(isTrial: false, _isChecked ? send : CheckAndSendAsync);
            return;
        }

        foreach (ProducerRecord tombstone in _tombstones)
        {
            await CheckAndSendAsync(tombstone, line: 0);
        }

        async ValueTask CheckAndSendAsync(ProducerRecord record, long line)
        {
            await check(record);
            await send(record, line);
        }
    }

    private async Task<long> PassAsync(bool isTrial, RecordSink take)
    {
        Action<string> ignore = static _ => { };
        ReadingPass pass = new(request, _template, _isChecked ? ignore : context.Warn)
        {
            IsChecked = _isChecked,
            IsFile = input.IsFile,
            IsTyped = context.Configuration.CanAsk && request.File is null && request.Format != RecordEncoding.Csv,
            IsValidated = topic.Limits is { EnforcesValues: true },
        };
        using IRecordReader reader = input.Open(pass, encoder, isTrial);
        long records = 0;
        while (true)
        {
            try
            {
                if (await reader.ReadAsync(cancellation) is not { } text)
                {
                    return records;
                }

                await take(encoder.Encode(text), reader.Line);
                records++;
            }
            catch (Exception error) when (error is FormatException or ArgumentException && reader.Line > 0)
            {
                string message = reader.Describe(error);
                if (!pass.IsTyped)
                {
                    throw new FormatException(message, error);
                }

                context.Warn($"{message.TrimEnd('.')}. This line was not sent; type it again");
            }
            catch (KafkaException error) when (!error.IsAbortable && reader.Line > 0)
            {
                throw new KafkaException(error.Code, $"line {reader.Line}: {error.Message}");
            }
        }
    }
}
