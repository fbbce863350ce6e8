namespace KRaftSharp.Operations.Effects;

/// <summary>Something that a change does, or fails to do, and that its caller may not expect. A front end reads the
/// state, gets the effects from the rules of this folder, and treats each by its kind.</summary>
/// <param name="Text">Whole sentences that name no option, so that every front end can show them.</param>
/// <param name="Item">For <see cref="EffectKind.Nothing"/>, the key or name that stays as it is.</param>
internal sealed record Effect(EffectKind Kind, string Text, object? Item = null)
{
    public static Effect Nothing(object item, string text) => new(EffectKind.Nothing, text, item);

    public static Effect Notice(string text) => new(EffectKind.Notice, text);

    public static Effect Loss(string text) => new(EffectKind.Loss, text);

    public static Effect Harm(string text) => new(EffectKind.Harm, text);

    public static Effect Mistake(string text) => new(EffectKind.Mistake, text);
}

internal enum EffectKind
{
    /// <summary>A part of the request changes nothing. It succeeds, because scripts repeat their changes.</summary>
    Nothing,

    /// <summary>The change is made, but probably not as it was meant.</summary>
    Notice,

    /// <summary>Something is lost that the request names. A person is asked, and a script continues.</summary>
    Loss,

    /// <summary>The cluster or the caller is damaged beyond what the request names. A script must consent too.
    /// </summary>
    Harm,

    /// <summary>The request sets something that cannot exist, so a success would be false. It is rejected.</summary>
    Mistake,
}
