namespace KRaftSharp.Operations.Effects;

/// <summary>The facts that only a broker knows, and that the rules for an <see cref="Effect"/> need, such as who the
/// caller is. The defaults stand for a broker that does not tell them.</summary>
/// <param name="Caller">The caller's principal; null if it is unknown, or if the caller has only a role.</param>
/// <param name="Address">The caller's IP address, as the broker sees it.</param>
/// <param name="SuperUsers">The super users. A broker tells them, <c>NodeUsers</c> and <c>AllowsWithoutAcl</c> only to
/// a caller who may change ACLs.</param>
/// <param name="NodeUsers">The principals of the nodes; null if one comes from a certificate or a provider.</param>
/// <param name="AllowsWithoutAcl">True if a resource to which no ACL applies is open to all.</param>
/// <param name="LacksLogins">True if no listener can tell one user from another.</param>
/// <param name="IgnoredKeys">The reason for each of the requested broker keys whose dynamic value is not used.</param>
/// <param name="PlainUsers">The users with a PLAIN password. Told like <paramref name="SuperUsers"/>.</param>
internal sealed record NodeFacts(
    string? Caller = null, string? Address = null, IReadOnlyList<string>? SuperUsers = null,
    IReadOnlyList<string>? NodeUsers = null, bool AllowsWithoutAcl = false, bool LacksLogins = false,
    IReadOnlyDictionary<string, string>? IgnoredKeys = null, IReadOnlyList<string>? PlainUsers = null);
