namespace KRaftSharp.Broker.Network.Scheduling;

/// <summary>The work that one connection has done since it last got a thread. When the turn is over, the connection
/// must queue for a thread again (see <see cref="LanePolicy"/>).</summary>
/// <param name="HadLargeResponse">True if the connection's latest response alone cost as much as a whole turn. This
/// outlasts the turn, because the next request probably asks for the same.</param>
internal readonly record struct Turn(Lane Lane, long Cost, bool HadLargeResponse)
{
    public bool IsOver => Cost >= LanePolicy.TurnBytes;
}
