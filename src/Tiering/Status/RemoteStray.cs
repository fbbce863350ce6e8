namespace KRaftSharp.Tiering.Status;

/// <summary>The reasons why the metadata does not account for objects that nobody has deleted.</summary>
internal enum StrayKind
{
    /// <summary>The metadata lacks their topic or partition.</summary>
    Unknown,

    /// <summary>The metadata had lost the tiering or the retention of their partition.</summary>
    Held,

    /// <summary>The catalog lacks their segments.</summary>
    Unlisted,
}

/// <summary>A topic with objects in the store that are kept, because they may be the only copy.</summary>
internal sealed record RemoteStray(string Topic, StrayKind Kind);
