namespace KRaftSharp.Broker.Network.Scheduling;

/// <summary>The work of one connection since it last got a thread.</summary>
/// <param name="HadLargeResponse">True if building the latest response cost a whole turn, also in an earlier one.
/// </param>
internal readonly record struct Turn(Lane Lane, long Cost, bool HadLargeResponse)
{
    public bool IsOver => Cost >= LanePolicy.TurnBytes;
}
