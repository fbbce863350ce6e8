namespace KRaftSharp.Quorum.Controller.Copies;

/// <summary>The kinds of change that a node can ask <see cref="MirrorControl"/> to make to a mirror or a restore. Each
/// is safe to repeat.</summary>
public enum MirrorChange : sbyte
{
    Create = 0,
    Delete = 1,

    /// <summary>Stores or removes texts that the nodes keep with a mirror. The controller does not read them.</summary>
    SetNotes = 2,
    CreateTopics = 3,
    CreatePartitions = 4,

    /// <summary>Records what a partition's leader is about to append or skip.</summary>
    Progress = 5,

    /// <summary>Stops the appends to some topics while a promotion compares them with the source.</summary>
    Hold = 6,

    /// <summary>Ends a hold, so that the topics follow their source again.</summary>
    Release = 7,

    /// <summary>Ends the copying of some topics, and stores the reason.</summary>
    Stop = 8,

    /// <summary>Ends the copying for good, and lets the leaders abort the open transactions.</summary>
    Abort = 9,

    /// <summary>Admits producers to the topics.</summary>
    Open = 10,

    /// <summary>Replaces the mirror's definition and credentials with their next revision.</summary>
    Alter = 11,

    /// <summary>Adds entries to a topic's lacks: the stored notes that say which records it is missing.</summary>
    AddLacks = 12,

    /// <summary>Replaces the lacks that the last comparison with the source has found.</summary>
    SetDifferences = 13,

    /// <summary>Replaces the lacks that the topic has inherited from its original.</summary>
    SetInherited = 14,
}
