namespace KRaftSharp.Quorum.Raft;

/// <summary>The ways in which a replica may have forgotten its promises to the other voters.</summary>
public enum Amnesia
{
    /// <summary>Its disk has each vote that it gave, and each record that it acknowledged.</summary>
    None,

    /// <summary>It started without a readable <c>quorum-state</c>. It is a new node, has a new disk, or lost that
    /// file.</summary>
    NoState,

    /// <summary>It found that flushed records are damaged or missing, or that its log is empty in a cluster that is
    /// not new.</summary>
    LostRecords,
}
