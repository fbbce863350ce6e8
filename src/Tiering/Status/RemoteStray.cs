namespace KRaftSharp.Tiering.Status;

/// <summary>The reasons why the metadata does not account for objects that nobody has deleted.</summary>
internal enum StrayKind
{
    /// <summary>The metadata lacks their topic or partition.</summary>
    Unknown,

    /// <summary>Their partition has a hold, because the metadata had lost its tiering or its retention
    /// (<c>HoldRule</c>).</summary>
    Held,

    /// <summary>The catalog lacks their segments.</summary>
    Unlisted,
}

/// <summary>A topic with orphaned objects in the store. They are kept, because they may be the only copy of their
/// records.</summary>
internal sealed record RemoteStray(string Topic, StrayKind Kind);
