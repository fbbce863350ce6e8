namespace KRaftSharp.Quorum.Controller.Copies;

/// <summary>The changes of mirrors and restores that the controller decides. Each is safe to repeat.</summary>
public enum MirrorChange : sbyte
{
    Create = 0,
    Delete = 1,
    SetNotes = 2,
    CreateTopics = 3,
    CreatePartitions = 4,

    /// <summary>Records what a partition's leader is about to append or skip.</summary>
    Progress = 5,
    Hold = 6,
    Release = 7,
    Stop = 8,
    Abort = 9,
    Open = 10,

    /// <summary>Replaces the definition and the login with their next revision.</summary>
    Alter = 11,

    /// <summary>Adds entries to the record of what a topic lacks.</summary>
    AddLacks = 12,

    /// <summary>Replaces the entries that the last comparison with the source has made.</summary>
    SetDifferences = 13,

    /// <summary>Replaces the entries that the topic has from its original.</summary>
    SetInherited = 14,
}
