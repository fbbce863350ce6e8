using System.Collections.Immutable;
using System.Net;

namespace KRaftSharp.Quorum.Acls;

/// <summary>ACLs by principal and resource pattern. Immutable; a change and a lookup cost O(log n).</summary>
public sealed class AclIndex
{
    private readonly ImmutableDictionary<string, PatternMap<AclRule[]>> _byPrincipal;
    private readonly PatternMap<int> _counts;

    private AclIndex(ImmutableDictionary<string, PatternMap<AclRule[]>> byPrincipal, PatternMap<int> counts) =>
        (_byPrincipal, _counts) = (byPrincipal, counts);

    public static AclIndex Empty { get; } =
        new(ImmutableDictionary<string, PatternMap<AclRule[]>>.Empty, PatternMap<int>.Empty);

    public bool Contains(AclRule rule) => Array.IndexOf(RulesOf(rule.Principal).Get(rule) ?? [], rule) >= 0;

    public AclIndex Add(AclRule rule)
    {
        PatternMap<AclRule[]> own = RulesOf(rule.Principal);
        return new AclIndex(
            _byPrincipal.SetItem(rule.Principal, own.Set(rule, [.. own.Get(rule) ?? [], rule])),
            _counts.Set(rule, _counts.Get(rule) + 1));
    }

    /// <summary>Removes one occurrence of a rule that was added.</summary>
    public AclIndex Remove(AclRule rule)
    {
        PatternMap<AclRule[]> own = RulesOf(rule.Principal);
        List<AclRule> left = [.. own.Get(rule)!];
        left.Remove(rule);
        own = left.Count == 0 ? own.Remove(rule) : own.Set(rule, [.. left]);
        int count = _counts.Get(rule) - 1;
        return new AclIndex(
            own.IsEmpty ? _byPrincipal.Remove(rule.Principal) : _byPrincipal.SetItem(rule.Principal, own),
            count == 0 ? _counts.Remove(rule) : _counts.Set(rule, count));
    }

    /// <summary>True if the pattern of any ACL applies to the resource, for any principal and operation.</summary>
    public bool HasRulesFor(AclResourceType type, string name)
    {
        int position = 0;
        return _counts.TryGetNext(type, name, ref position, out _);
    }

    /// <summary>Returns a matching DENY, otherwise a matching ALLOW, otherwise null.</summary>
    public AclRule? Find(
        string principal, IPAddress address, AclOperation operation, AclResourceType type, string name) =>
        Find(principal, address, operation, type, name, start: 0);

    /// <summary>True if an ALLOW for some resource of the type is not fully covered by a DENY (KIP-679).</summary>
    public bool AllowsAny(string principal, IPAddress address, AclOperation operation, AclResourceType type)
    {
        const int AfterLiteral = PatternMap<AclRule[]>.AfterLiteral;
        return RulesOf(principal).Values.Concat(RulesOf(AclRule.AnyPrincipal).Values).SelectMany(static rules => rules)
            .Where(rule => rule.IsAllow && rule.ResourceType == type)
            .Select(static rule => rule switch
            {
                { PatternType: AclPatternType.Prefixed } => (rule.ResourceName, AfterLiteral),
                { ResourceName: AclRule.Wildcard } => ("", AfterLiteral),
                _ => (rule.ResourceName, 0),
            })
            .Any(((string Name, int Start) pattern) =>
                Find(principal, address, operation, type, pattern.Name, pattern.Start) is { IsAllow: true });
    }

    private AclRule? Find(
        string principal, IPAddress address, AclOperation operation, AclResourceType type, string name, int start)
    {
        AclRule? allow = null;
        return FindDeny(RulesOf(principal)) ?? FindDeny(RulesOf(AclRule.AnyPrincipal)) ?? allow;

        AclRule? FindDeny(PatternMap<AclRule[]> map)
        {
            for (int position = start; !map.IsEmpty && map.TryGetNext(type, name, ref position, out AclRule[]? rules);)
            {
                foreach (AclRule rule in rules)
                {
                    if (!rule.Covers(operation, address))
                    {
                        continue;
                    }

                    if (!rule.IsAllow)
                    {
                        return rule;
                    }

                    allow ??= rule;
                }
            }

            return null;
        }
    }

    private PatternMap<AclRule[]> RulesOf(string principal) =>
        _byPrincipal.TryGetValue(principal, out PatternMap<AclRule[]>? rules) ? rules : PatternMap<AclRule[]>.Empty;
}
