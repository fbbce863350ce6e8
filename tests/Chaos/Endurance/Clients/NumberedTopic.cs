using KRaftSharp.Chaos.Endurance.Judging;

namespace KRaftSharp.Chaos.Endurance.Clients;

/// <summary>A topic that holds the records of a ledger in order, apart from those that retention has deleted.</summary>
/// <param name="CountOf">The records of a partition that a reader can expect now.</param>
internal sealed record NumberedTopic(string Name, Ledger Ledger, Func<int, long> CountOf);
