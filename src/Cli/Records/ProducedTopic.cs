using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Producer;
using KRaftSharp.Protocol;

namespace KRaftSharp.Cli.Records;

/// <summary>Tells the user of <c>produce</c> that the topic was created, or could not be.</summary>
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

    /// <summary>Names the missing right where the brokers' error points to another.</summary>
    public void NoteDenial(KafkaException error)
    {
        if (error.Code == ErrorCode.TopicAuthorizationFailed && _isMissing)
        {
            context.Warn($"topic '{name}' does not exist");
            context.Cluster.Rights.Note(error.Code, AclOperation.Create, AclResourceType.Topic, name);
        }
    }
}
