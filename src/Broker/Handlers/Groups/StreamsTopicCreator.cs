using System.Collections.Concurrent;
using KRaftSharp.Broker.ControllerClient;
using KRaftSharp.Broker.Groups.Streams;
using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Broker.Handlers.Groups;

/// <summary>Creates the internal topics of streams applications in the background. Later heartbeats report creation
/// errors.</summary>
/// <param name="heartbeatMs">Returns a group's heartbeat interval. Errors are cached for twice that time.</param>
internal sealed class StreamsTopicCreator(TopicCreator creator, TimeProvider time, Func<string, int> heartbeatMs)
{
    private const int MaxListed = 3;
    private const int MaxCached = 1000;
    private readonly ConcurrentDictionary<string, (string Message, long UntilMs)> _failures =
        new(StringComparer.Ordinal);

    /// <summary>Starts creating the missing topics, and adds cached errors to the heartbeat response.</summary>
    public void Create(StreamsHeartbeatResult result, string groupId, RequestContext context)
    {
        long now = time.MonotonicMs();
        var isDenied = result.MissingTopics.ToLookup(topic => context.TopicFilter?.Invoke(topic.Name) == false);
        creator.Start(
            isDenied[false].Where(topic => FailureOf(topic.Name, now) is null), context,
            response => CacheErrors(response, 2L * heartbeatMs(groupId)));
        string[] failures = [.. isDenied[false]
            .Select(topic => (topic.Name, Message: FailureOf(topic.Name, now)))
            .Where(failure => failure.Message is not null)
            .Select(failure => $"{failure.Name} ({failure.Message})")];
        StreamsGroupHeartbeatResponse.StatusValue? status = result.Response.Status?.Find(
            state => state.StatusCode == (sbyte)StreamsStatus.MissingInternalTopics);
        if (isDenied.Contains(true) && status is not null)
        {
            status.StatusDetail +=
                $"; Unauthorized to CREATE on topics {string.Join(',', isDenied[true].Select(topic => topic.Name))}.";
        }

        if (failures.Length > 0 && status is not null)
        {
            string more = failures.Length > MaxListed ? $" and {failures.Length - MaxListed} more" : "";
            status.StatusDetail +=
                $"; Creation failed: {string.Join(", ", failures.Take(MaxListed))}{more}.";
        }
    }

    private string? FailureOf(string topic, long now)
    {
        if (!_failures.TryGetValue(topic, out (string Message, long UntilMs) failure))
        {
            return null;
        }

        if (failure.UntilMs > now)
        {
            return failure.Message;
        }

        _failures.TryRemove(topic, out _);
        return null;
    }

    private void CacheErrors(CreateTopicsResponse response, long rememberMs)
    {
        foreach (CreateTopicsResponse.CreatableTopicResult failed in response.Topics
            .Where(topic => topic.ErrorCode != ErrorCode.None))
        {
            if (_failures.Count < MaxCached)
            {
                string message = string.IsNullOrEmpty(failed.ErrorMessage)
                    ? ErrorCodes.KafkaMessage(failed.ErrorCode)
                    : failed.ErrorMessage;
                _failures[failed.Name] = (message, time.MonotonicMs() + rememberMs);
            }
        }
    }
}
