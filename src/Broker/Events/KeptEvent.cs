namespace KRaftSharp.Broker.Events;

/// <summary>One entry of the state with which an <see cref="EventLog"/> continues after a restart.</summary>
/// <param name="SinceMs">The time from which the event's history is complete.</param>
/// <param name="Event">Null for an entry whose time applies to all histories.</param>
/// <param name="IsApart">True if the event is in the separate history of its kind.</param>
internal sealed record KeptEvent(long SinceMs, NodeEvent? Event = null, bool IsApart = false);
