namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>What has become of the entity to which an event is tied.</summary>
internal enum TieState
{
    /// <summary>The event has no entity, or the application has kept the event.</summary>
    Untied,

    Tied,

    /// <summary>The entity was made unchanged, as by a reload. A soft delete and a repository's <c>Attach</c> do that
    /// too, just before they mark the entity as modified. So the event is dropped only if the entity is still unchanged
    /// at the next save.</summary>
    Reset,

    /// <summary>The entity was detached, so the next save drops the event.</summary>
    Detached,

    /// <summary>The entity was detached, and its row was attached again without a query. A repository's <c>Update</c>
    /// does that and needs the event, but so can a retry that raises a new event. The next save is refused.</summary>
    Reattached,
}
