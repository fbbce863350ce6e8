namespace KRaftSharp.Client.Admin.Calls;

/// <summary>The settings of an <see cref="OutageCheck"/>.</summary>
/// <param name="Observe">Receives the result of each check: null if there is an active controller.</param>
/// <param name="ParallelServers">How many of the first bootstrap servers may be asked at the same time.</param>
internal sealed record OutageOptions(Action<Outage?> Observe, int ParallelServers);
