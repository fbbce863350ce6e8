namespace KRaftSharp.Broker.Config;

/// <summary>Validates the TLS key stores and trust stores that a node's dynamic configs would describe. Returns the
/// error or null.</summary>
/// <param name="changed">The keys that the request sets or removes.</param>
internal delegate string? StoreCheck(IReadOnlyDictionary<string, string> dynamic, IEnumerable<string> changed);
