namespace KRaftSharp.Operations.Copying;

/// <summary>One line of a <see cref="CopyPlan"/>: a thing that belongs to the chosen topics, such as a group's offsets,
/// and whether a mirror or a restore copies it.</summary>
/// <param name="Kind">One of <see cref="PlanKinds"/>.</param>
/// <param name="Result">One of <see cref="PlanResults"/>.</param>
/// <param name="Remedy">Null only for an item that is copied.</param>
internal sealed record PlanItem(string Kind, string Name, string Result, string Detail, string? Remedy)
{
    public static PlanItem Copied(string kind, string name, string detail) =>
        new(kind, name, PlanResults.Copied, detail, null);

    public static PlanItem LeftOut(string kind, string name, string detail, string remedy) =>
        new(kind, name, PlanResults.LeftOut, detail, remedy);

    public static PlanItem Lost(string kind, string name, string detail, string remedy) =>
        new(kind, name, PlanResults.Lost, detail, remedy);

    /// <summary>Returns a loss for each part of a choice that matches nothing, because a mistyped name leaves a whole
    /// topic behind.</summary>
    public static List<PlanItem> Unmatched(TopicPattern choice, IReadOnlyCollection<string> topics, string remedy) =>
        choice.Unmatched(topics).ConvertAll(part => Lost(PlanKinds.Pattern, part, "no topic matches", remedy));

    /// <summary>Returns the item for a part of a cluster that could not be read, and so is not known to be empty.
    /// </summary>
    public static PlanItem Unread(string part, string error) => LeftOut(
        PlanKinds.Cluster, "", $"{part} could not be read: {error}", "Remove the cause, or check them yourself");
}

/// <summary>The kinds of thing that a <see cref="PlanItem"/> can be about.</summary>
internal static class PlanKinds
{
    public const string Topic = "topic";
    public const string Group = "group";
    public const string Schema = "schema";
    public const string Acl = "ACL";
    public const string Cluster = "cluster";

    /// <summary>A part of the choice of topics.</summary>
    public const string Pattern = "pattern";
}

/// <summary>The outcomes of a <see cref="PlanItem"/>.</summary>
internal static class PlanResults
{
    public const string Copied = "copied";

    /// <summary>The user can add it later.</summary>
    public const string LeftOut = "left out";

    /// <summary>Readers would miss or misread records. A promotion or a restore needs the user's consent.</summary>
    public const string Lost = "lost";

    /// <summary>The copy is too large. A restore does not begin.</summary>
    public const string NoRoom = "no room";
}
