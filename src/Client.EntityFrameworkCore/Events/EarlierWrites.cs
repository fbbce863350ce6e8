namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>Says whether the last database write of a <c>DbContext</c> already has its outbox event.</summary>
/// <remarks>An application can write first and add the event afterwards. If the next save fails, this value helps
/// <c>Attempt</c> decide whether the event belongs to that earlier write or to the failed changes. The order matters:
/// every value above <c>Announced</c> means that a write may still lack its event.</remarks>
internal enum EarlierWrites
{
    /// <summary>There is no earlier write to which a new event could belong.</summary>
    None,

    /// <summary>The last write was a save with events of its own.</summary>
    Announced,

    /// <summary>The last write had events, but the application added another event before it changed anything else.
    /// That event may describe the last write or the next change.</summary>
    PerhapsAnnounced,

    /// <summary>The last write came without an event.</summary>
    Unannounced,
}
