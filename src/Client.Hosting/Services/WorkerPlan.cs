namespace KRaftSharp.Client.Hosting;

/// <summary>The options of a worker or a queue worker that <c>HostStart</c> checks: two different handlers must not
/// consume one topic in one group, and the drain should fit into the host's shutdown timeout.</summary>
internal sealed record WorkerPlan(string Servers, string Group, IReadOnlyList<string> Topics, TimeSpan DrainTimeout);
