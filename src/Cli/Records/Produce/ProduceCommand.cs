using System.CommandLine;
using KRaftSharp.Cli.Records.Produce.Encoders;
using KRaftSharp.Cli.Records.Produce.Options;
using KRaftSharp.Cli.Records.Produce.Reading;
using KRaftSharp.Cli.Records.Produce.Sending;
using KRaftSharp.Cli.Records.Produce.Target;
using KRaftSharp.Cli.Records.Schemas;
using KRaftSharp.Cli.Subjects;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Producer;
using KRaftSharp.Client.SchemaRegistry;

namespace KRaftSharp.Cli.Records.Produce;

/// <summary><c>produce</c>: sends the input as records.</summary>
/// <remarks>Each record passes three stages, which <see cref="RecordFlow"/> joins:
/// <list type="number">
/// <item>An <see cref="IRecordReader"/> cuts the input into records, whose keys and values are still text.</item>
/// <item>The <see cref="RecordEncoder"/> turns that text into the stored bytes.</item>
/// <item><see cref="RecordChecks"/> compares the record with the topic, and <see cref="RecordSender"/> sends it.</item>
/// </list>
/// A record cannot be taken back, so a stage that doubts its input throws, and specifies the option that settles the
/// doubt. A file passes the stages twice, first without the sender. If the send failed at line 561, the user would
/// correct that line and run the command again, which writes the first 560 records twice.</remarks>
internal sealed class ProduceCommand
{
    private readonly ProduceOptions _options = new();

    public static Command Create(ClusterOptions cluster)
    {
        ProduceCommand produce = new();
        Command command = new("produce", "Send the lines of the standard input, or of a file, as records");
        produce._options.AddTo(command, cluster);
        return cluster.AddTo(command).Run(cluster, produce.RunAsync);
    }

    private static async Task CheckFileAsync(
        ToolContext context, RecordFlow flow, ProducedTopic topic, RecordChecks checks)
    {
        try
        {
            long records = await flow.CheckAsync(checks.CheckInFileAsync);
            if (records > 0 && topic.IsMissing)
            {
                // The first pass could not know the topic's limits, which exist only after its creation.
                await topic.CreateAsync();
                await flow.CheckAsync(checks.CheckInFileAsync);
            }

            if (records > 0 && topic.Limits is { AreKnown: false })
            {
                context.Warn("the file was not checked against the topic's settings, because they could not be read");
            }
        }
        catch (Exception error) when (error is not OperationCanceledException && !context.Screen.IsJson)
        {
            context.Warn("nothing was sent");
            throw;
        }
    }

    private async Task<int> RunAsync(ToolContext context, CancellationToken cancellation)
    {
        ProduceRequest request = _options.Read(context);
        ProducerOptions options = _options.Connect(context);
        await using ProduceInput input = new(context, request, new(options));
        using RemoteSchemas schemas = new(context, _options.Registry, cancellation);
        await using KafkaAdmin admin = context.SideAdmin(options.MaxBlock);
        ProducedTopic topic = new(context, admin, options, request, schemas, cancellation);
        try
        {
            await topic.FindAsync();
            ProducedForms forms = new(context, request, topic, schemas, cancellation);
            RecordEncoder encoder = await new EncoderChoice(context, request, forms, schemas, cancellation).MakeAsync();
            RecordChecks checks = new(context, request, options, topic, forms);
            RecordFlow flow = new(context, request, input, encoder, topic, cancellation);
            if (request.IsTombstone)
            {
                await flow.FindTombstonesAsync(schemas, forms);
            }
            else if (input.IsFile)
            {
                await CheckFileAsync(context, flow, topic, checks);
            }

            await encoder.RegisterAsync();
            if (input.IsFile && !_options.HasBatchSize(context))
            {
                options = options with { BatchSize = topic.BatchSizeForFiles() };
            }

            RecordSender sender = new(context, request, options, input.Source, cancellation);
            return await sender.RunAsync(send => flow.RunAsync(checks.CheckInPipeAsync, send), forms.EndChecksAsync);
        }
        catch (KafkaException error)
        {
            topic.NoteDenial(error);
            throw;
        }
        catch (SchemaRegistryException error) when (RegistryErrors.Explain(error) is { } explained)
        {
            throw explained;
        }
    }
}
