using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Protocol.Connections;

/// <summary>The id and the epoch of an incremental fetch session, on the side that fetches (KIP-227). A subclass knows
/// which partitions have changed.</summary>
public abstract class FetchSessionState
{
    private int _id;
    private int _epoch;

    /// <summary>True if the next request must list all partitions.</summary>
    public bool IsFull => _epoch == 0;

    /// <summary>Advances the epoch after a successful response.</summary>
    /// <param name="sessionId">0 if the broker has granted no session, or has closed it.</param>
    public void Accepted(int sessionId) =>
        (_id, _epoch) = (sessionId, sessionId == 0 ? 0 : (_epoch % int.MaxValue) + 1);

    /// <summary>Makes the next request a full fetch, which replaces the session.</summary>
    public void Restart() => _epoch = 0;

    protected static void AddForgotten(FetchRequest request, IEnumerable<(string Topic, Uuid Id, int Index)> partitions)
    {
        foreach (var topic in partitions.Distinct().GroupBy(one => (one.Topic, one.Id), one => one.Index))
        {
            request.ForgottenTopicsData.Add(
                new() { Topic = topic.Key.Topic, TopicId = topic.Key.Id, Partitions = [.. topic] });
        }
    }

    protected void Stamp(FetchRequest request) => (request.SessionId, request.SessionEpoch) = (_id, _epoch);
}
