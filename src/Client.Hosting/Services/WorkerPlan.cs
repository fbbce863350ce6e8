namespace KRaftSharp.Client.Hosting;

/// <summary>The options of a worker or a queue worker that the start of its host checks.</summary>
internal sealed record WorkerPlan(string Servers, string Group, IReadOnlyList<string> Topics, TimeSpan DrainTimeout);
