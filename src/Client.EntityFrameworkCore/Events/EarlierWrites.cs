namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>Says whether an unsaved event may announce what its context has written already.</summary>
internal enum EarlierWrites
{
    None,

    /// <summary>The last write was a save with events of its own.</summary>
    Announced,

    /// <summary>The last write had events, but a further event was added before any further change.</summary>
    PerhapsAnnounced,

    /// <summary>The last write came without an event.</summary>
    Unannounced,
}
