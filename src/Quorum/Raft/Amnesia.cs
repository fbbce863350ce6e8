namespace KRaftSharp.Quorum.Raft;

/// <summary>The ways in which a replica may have forgotten its promises to the other voters.</summary>
/// <remarks>Raft relies on each voter's disk to keep its vote and the records that it has acknowledged. A voter that
/// returns with a new disk could vote twice in one epoch, or help to elect a leader that lacks a committed record.
/// Kafka's static voters run that risk. Here, <c>ElectionTally</c> limits what such a vote counts for, until
/// <c>CatchUp</c> ends the amnesia. See docs/internals/amnesia.md.</remarks>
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
