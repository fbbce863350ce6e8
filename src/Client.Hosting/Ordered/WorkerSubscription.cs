using KRaftSharp.Client.Consumer;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Client.Hosting;

/// <summary>Subscribes a worker to its topics, and to the retry topics that a longer list of delays has left. Owned by
/// the poll loop.</summary>
/// <remarks>It looks for those again after each <c>MetadataMaxAge</c>, because another release of the service can
/// create one while this instance runs, and an operator can delete one.</remarks>
internal sealed class WorkerSubscription(
    KafkaConsumer consumer, RetryTopics topics, RetryTopicSetup setup, IRebalanceListener listener, TimeProvider time,
    ILogger logger)
{
    private string[] _spare = [];
    private Task<string[]> _nextSpare = null!;

    /// <exception cref="KafkaException">The cluster does not respond. The call can be repeated.</exception>
    public async Task BeginAsync(CancellationToken stopping)
    {
        // Nobody can have read a new retry topic, or a topic that the service has waited for.
        consumer.ReadFromBeginning(topic => topics.IsRetryTopic(topic) || setup.CreatedLater.Contains(topic));
        Subscribe(await setup.FindSpareAsync(stopping));
        _nextSpare = FindLaterAsync(stopping);
        ServiceLogMessages.Subscribed(logger, topics.Options.Topics, topics.Group, topics.Options.Delays);
    }

    public async ValueTask UpdateAsync(CancellationToken stopping)
    {
        if (!_nextSpare.IsCompleted)
        {
            return;
        }

        if (await _nextSpare is var spare && !spare.SequenceEqual(_spare))
        {
            Subscribe(spare);
        }

        _nextSpare = FindLaterAsync(stopping);
    }

    private void Subscribe(string[] spare)
    {
        if (spare.Length > 0)
        {
            ServiceLogMessages.ReadsSpareTopics(logger, spare);
        }

        _spare = spare;
        consumer.Subscribe([.. topics.InUse, .. spare], listener);
    }

    private async Task<string[]> FindLaterAsync(CancellationToken stopping)
    {
        double seconds = Math.Clamp(consumer.Options.MetadataMaxAge.TotalSeconds, 1, TimeSpan.SecondsPerHour);
        await Task.Delay(TimeSpan.FromSeconds(seconds), time, stopping);
        try
        {
            return await setup.FindSpareAsync(stopping);
        }
        catch (KafkaException)
        {
            return _spare; // the consumer reports a cluster that does not respond
        }
    }
}
