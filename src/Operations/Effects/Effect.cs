namespace KRaftSharp.Operations.Effects;

/// <summary>Something that a change does, or fails to do, and that its caller may not expect.</summary>
/// <remarks>A broker accepts many requests that are valid and still wrong, such as an ACL that locks its author out. So
/// before a change, the CLI or an HTTP route reads the cluster's state, and passes it to the pure rules in this folder.
/// It then treats each effect by its <see cref="EffectKind"/>: it prints a note, asks for consent, or rejects the
/// change.</remarks>
/// <param name="Text">Whole sentences that name no option, so that every front end can show them.</param>
/// <param name="Item">For <see cref="EffectKind.Nothing"/>, the key or name that stays as it is.</param>
internal sealed record Effect(EffectKind Kind, string Text, object? Item = null)
{
    /// <summary>True if the facts could not be read, so that the kind is only the worst case.</summary>
    public bool IsUnchecked { get; init; }

    public static Effect Nothing(object item, string text) => new(EffectKind.Nothing, text, item);

    public static Effect Notice(string text) => new(EffectKind.Notice, text);

    public static Effect Loss(string text) => new(EffectKind.Loss, text);

    public static Effect Harm(string text) => new(EffectKind.Harm, text);

    public static Effect Mistake(string text) => new(EffectKind.Mistake, text);

    /// <summary>Returns the effect of a change that is stored under a name which does not exist yet. If the name looks
    /// like a misspelling, the caller must consent, because the object that was meant would stay unchanged.</summary>
    /// <param name="kind">The word for the object, such as <c>group</c>.</param>
    /// <param name="result">The sentence that says what the change does with the new name.</param>
    public static Effect OfNewName(string kind, string name, IEnumerable<string> known, string result)
    {
        IReadOnlyList<string> meant = SimilarNames.Typos(name, known);
        return meant is []
            ? Notice($"There is no {kind} '{name}'. {result}")
            : Harm($"There is no {kind} '{name}'. Did you mean '{string.Join("' or '", meant)}'? {result}");
    }
}

/// <summary>The severity of an <see cref="Effect"/>.</summary>
internal enum EffectKind
{
    /// <summary>A part of the request changes nothing. It succeeds, because scripts repeat their changes.</summary>
    Nothing,

    /// <summary>The change is made, but probably not as it was meant.</summary>
    Notice,

    /// <summary>Something is lost that the request names. A person is asked, and a script continues.</summary>
    Loss,

    /// <summary>The cluster or the caller is damaged beyond what the request names, or a name is probably mistyped. A
    /// script must consent too.</summary>
    Harm,

    /// <summary>The request sets something that cannot exist, so a success would be false. It is rejected.</summary>
    Mistake,
}
