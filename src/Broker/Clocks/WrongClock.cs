namespace KRaftSharp.Broker.Clocks;

/// <summary>A clock that no majority confirms.</summary>
/// <param name="AheadMs">Its difference from the clock of <paramref name="OtherNode"/>. Negative if behind.</param>
internal sealed record WrongClock(int Node, long AheadMs, int OtherNode);
