using KRaftSharp.Protocol;

namespace KRaftSharp.Broker.Replication.Sessions;

/// <summary>A fetch request resolved against its session.</summary>
/// <param name="Error">The error for the whole request, or None.</param>
/// <param name="Session">The session, which this request holds. A full fetch has one too, but without an id. Null with
/// an error.</param>
/// <param name="IsIncremental">True if the response has only the partitions with news.</param>
/// <param name="WantsSession">True for a full fetch whose session gets an id if the cache has space.</param>
internal sealed record FetchPlan(ErrorCode Error, FetchSession Session, bool IsIncremental, bool WantsSession)
{
    public static FetchPlan Rejected(ErrorCode error) => new(error, null!, false, false);
}
