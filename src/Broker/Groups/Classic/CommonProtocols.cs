using KRaftSharp.Broker.Groups.Core;
using KRaftSharp.Protocol.Primitives;

namespace KRaftSharp.Broker.Groups.Classic;

/// <summary>The protocols that all members of a classic group support. For consumers, a protocol is an assignor, such
/// as "range". The set is cached, because every join reads it and it rarely changes.</summary>
internal sealed class CommonProtocols
{
    private HashSet<string>? _names;

    /// <summary>True if all members support one of the offered protocols.</summary>
    public bool ContainsAny(IList<ClassicMember> members, IReadOnlyList<ClassicProtocol> offered) =>
        offered.Any(protocol => Names(members).Contains(protocol.Name));

    /// <summary>Returns the common protocol with the most votes. Each member votes for the first common protocol in its
    /// own list. Ties are broken in Kafka's iteration order.</summary>
    public string Select(IList<ClassicMember> members)
    {
        HashSet<string> names = Names(members);
        Invariant.Require(names.Count > 0, "members of a group share a protocol");
        Dictionary<string, int> votes = members.Select(member => NamesOf(member.Protocols).First(names.Contains))
            .CountBy(static name => name, StringComparer.Ordinal).ToDictionary(StringComparer.Ordinal);
        return JavaHashOrder.Of(votes.Keys).MaxBy(name => votes[name])!;
    }

    public void Add(ClassicMember member) => _names?.IntersectWith(NamesOf(member.Protocols));

    /// <summary>Replaces a member's protocols.</summary>
    public void UpdateProtocols(ClassicMember member, IReadOnlyList<ClassicProtocol> protocols)
    {
        if (!NamesOf(protocols).SequenceEqual(NamesOf(member.Protocols), StringComparer.Ordinal))
        {
            Invalidate();
        }

        member.Protocols = protocols;
    }

    /// <summary>Invalidates the cache. Removing a member can enlarge the set.</summary>
    public void Invalidate() => _names = null;

    private HashSet<string> Names(IList<ClassicMember> members)
    {
        if (_names is null)
        {
            _names = new(NamesOf(members[0].Protocols), StringComparer.Ordinal);
            foreach (ClassicMember member in members)
            {
                _names.IntersectWith(NamesOf(member.Protocols));
            }
        }

        return _names;
    }

    private static IEnumerable<string> NamesOf(IReadOnlyList<ClassicProtocol> protocols) =>
        protocols.Select(static protocol => protocol.Name);
}
