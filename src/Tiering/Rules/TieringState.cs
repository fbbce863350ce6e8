namespace KRaftSharp.Tiering.Rules;

/// <summary>The meaning of a topic's configs for its objects in the store.</summary>
internal enum TieringState
{
    On,

    /// <summary>A user has asked to delete the objects (KIP-950).</summary>
    SwitchedOff,

    /// <summary>The topic is not tiered, and nothing shows that a user has switched that off. The config may have been
    /// lost with the metadata, so the objects stay (<c>HoldRule</c>).</summary>
    Lost,
}
