using KRaftSharp.Registry.State;

namespace KRaftSharp.Registry.Rules;

/// <summary>A new version that a request has registered or checked. With it, a node can find out how the version
/// affects the topics that validate their records, and warn the caller.</summary>
/// <param name="Flaw">A clause on a mistake in the schema, or null.</param>
/// <param name="Caveats">Clauses on the parts by which a topic refuses what a serializer lets pass.</param>
public sealed record SchemaProposal(
    string Subject, RegistrySnapshot Before, RegistrySnapshot After, string? Flaw, string[] Caveats)
{
    public bool Concerns(SubjectRule rule) => rule.MayNeed(After.State, Subject);
}

/// <summary>The content of a registry at one moment, which need not be stored.</summary>
public sealed class RegistrySnapshot
{
    internal RegistrySnapshot(RegistryState state) => State = state;

    internal RegistryState State { get; }
}
