namespace KRaftSharp.Operations.Effects;

/// <summary>Finds the <see cref="Effect"/>s of a change of SCRAM credentials, so that the user can be told before it is
/// made.</summary>
internal static class UserEffects
{
    private const string Prefix = "User:";

    /// <summary>Rejects the principal of an ACL as the name of a new user, because no such ACL would match it.
    /// </summary>
    public static IEnumerable<Effect> OfCreation(string user)
    {
        if (user.StartsWith(Prefix, StringComparison.OrdinalIgnoreCase))
        {
            yield return Effect.Mistake(
                $"'{user}' is a principal, as ACLs have it. The name of that user is '{user[Prefix.Length..]}'.");
        }
    }

    /// <summary>Warns if the user also has a PLAIN password. Whoever replaces or deletes a password expects that the
    /// old one stops working.</summary>
    public static IEnumerable<Effect> OfChange(string user, NodeFacts node)
    {
        if (node.PlainUsers?.Contains(user) == true)
        {
            yield return Effect.Notice(
                $"The PLAIN password of {user} stays valid. Change or delete user_{user} in the JAAS config of each "
                + "node, and restart it.");
        }
    }

    /// <param name="keepsOne">True if the user keeps a credential for another mechanism.</param>
    public static IEnumerable<Effect> OfDeletion(string user, bool keepsOne, NodeFacts node)
    {
        EffectKind kind = keepsOne ? EffectKind.Loss : EffectKind.Harm;
        const string Result = "Authentication with the deleted password fails.";
        Effect[] lockout = $"User:{user}" switch
        {
            var principal when node.NodeUsers?.Contains(principal) == true =>
                [new(kind, $"The nodes authenticate as {principal}. {Result}")],
            var principal when principal == node.Caller => [new(kind, $"{principal} is your own user. {Result}")],
            _ => [],
        };
        return [.. lockout, .. OfChange(user, node)];
    }
}
