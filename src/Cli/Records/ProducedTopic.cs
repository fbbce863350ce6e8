using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Producer;
using KRaftSharp.Protocol;

namespace KRaftSharp.Cli.Records;

/// <summary>Tells the user of <c>produce</c> that the topic was created, or which ACL is missing.</summary>
internal sealed class ProducedTopic(ToolContext context, ProducerOptions options, string name)
{
    private bool _isMissing;

    /// <summary>Lets the broker create the topic if it is missing. A mistyped name would otherwise pass unnoticed.
    /// </summary>
    public async Task PrepareAsync(KafkaProducer producer, CancellationToken cancellation)
    {
        await using KafkaAdmin admin = context.SideAdmin(options.MaxBlock);
        Outcome found = (await admin.Topics.DescribeAsync([name], cancellation))[name];
        if (found.Error is ErrorCode.NetworkException or ErrorCode.RequestTimedOut)
        {
            found.ThrowIfFailed(); // the producer would wait as long again
        }

        _isMissing = found.Error == ErrorCode.UnknownTopicOrPartition;
        if (_isMissing)
        {
            string? similar = Hints.Suggest(
                name, (await admin.Topics.ListAsync(cancellation: cancellation)).Select(topic => topic.Name));
            await producer.TopicAsync(name, cancellation);
            _isMissing = false;
            context.Warn($"created topic {name}" + (similar is null ? "" : $"; {similar}"));
        }
    }

    /// <summary>Returns the error with the missing ACL, or null for another kind of error.</summary>
    public ToolException? Explain(KafkaException error) => error.Code switch
    {
        ErrorCode.TopicAuthorizationFailed when _isMissing => new(
            $"topic '{name}' does not exist, and you may not create it",
            Hints.ForAcl(options, "create", $"--topic {name}"), error.Code),
        // A producer gets its id only with WRITE on some topic (KIP-679), and the broker then names the cluster.
        ErrorCode.TopicAuthorizationFailed or ErrorCode.ClusterAuthorizationFailed => new(
            $"not authorized to write to topic '{name}'", Hints.ForAcl(options, "write", $"--topic {name}"),
            error.Code),
        ErrorCode.TransactionalIdAuthorizationFailed => new(
            $"not authorized to use the transactional id '{options.TransactionalId}'",
            Hints.ForAcl(options, "write", $"--transactional-id {options.TransactionalId}"), error.Code),
        _ => null,
    };
}
