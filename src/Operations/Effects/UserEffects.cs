namespace KRaftSharp.Operations.Effects;

/// <summary>The effects of a change of SCRAM credentials.</summary>
internal static class UserEffects
{
    /// <param name="keepsOne">True if the user keeps a credential for another mechanism.</param>
    public static IEnumerable<Effect> OfDeletion(string user, bool keepsOne, NodeFacts node)
    {
        EffectKind kind = keepsOne ? EffectKind.Loss : EffectKind.Harm;
        const string Result = "Authentication with the deleted password fails.";
        return $"User:{user}" switch
        {
            var principal when node.NodeUsers?.Contains(principal) == true =>
                [new(kind, $"The nodes authenticate as {principal}. {Result}")],
            var principal when principal == node.Caller => [new(kind, $"{principal} is your own user. {Result}")],
            _ => [],
        };
    }
}
