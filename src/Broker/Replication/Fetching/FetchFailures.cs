using KRaftSharp.Log.Conditions;
using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Broker.Replication.Fetching;

/// <summary>Reports the failures of one fetcher as the health code replication-failing, and clears them when the
/// fetcher succeeds. A leader that cannot be reached and a single partition that fails are reported separately. Runs on
/// the fetcher's strand.</summary>
internal sealed class FetchFailures(ConditionBoard conditions, int leaderId, Func<bool> isDisposed)
{
    private const string Title = "A follower cannot copy from its leader";

    private static readonly ConditionKind OfLeader = new(
        "replication-failing", Title,
        "Check the network to the leader, the credentials for it, and its advertised.listeners.");

    private static readonly ConditionKind OfPartition = new(
        "replication-failing", Title,
        "If the leader responds, read its server log, and check the disks of both brokers.");

    private readonly string _leader = $"broker {leaderId}";

    /// <summary>Call when the leader has responded, and when nothing is fetched from it any more.</summary>
    public void ClearLeader() => conditions.Clear(OfLeader, _leader);

    /// <param name="address">Null if the request was not sent.</param>
    public void LeaderFailed(Enum result, PeerEndpoint? address = null)
    {
        string place = address is { } at ? $" at {at.Host}:{at.Port}" : "";
        ConditionCause cause = RequestFailures.CauseOf($"The fetch from {_leader}{place} fails", result);
        conditions.Raise(OfLeader, _leader, cause with { IsGone = isDisposed });
    }

    public void Succeeded(FetchedPartition fetched)
    {
        if (fetched.HasFailed)
        {
            fetched.HasFailed = false;
            conditions.Clear(OfPartition, fetched.Partition.TopicPartition);
        }
    }

    /// <param name="refusal">The reason why this replica's own log has refused the records, or null. A change of leader
    /// cannot cause that, so it is reported at once, without the usual time for a failover.</param>
    public void Failed(FetchedPartition fetched, ErrorCode error, string? refusal)
    {
        string name = $"{fetched.Partition.TopicPartition}";
        fetched.HasFailed = true;
        ConditionCause cause = RequestFailures.CauseOf($"The copy of {name} from {_leader} fails", error, refusal);
        conditions.Raise(OfPartition, name, cause with
        {
            PatienceMs = refusal is null ? cause.PatienceMs : 0,
            Remedy = error == ErrorCode.NotLeaderOrFollower
                ? $"Check that the address in advertised.listeners of {_leader} leads to no other broker."
                : cause.Remedy,
            IsError = refusal is not null,
            IsGone = () => fetched.IsRemoved || fetched.IsAbandoned,
        });
    }
}
