using KRaftSharp.Tiering.Status;

namespace KRaftSharp.Tiering.Stores;

/// <summary>The ways in which a store can fail a node, from the mildest.</summary>
internal enum StoreFault
{
    None,
    Slow,

    /// <summary>The store responds, but the node cannot copy or delete: another cluster owns the prefix, or the
    /// metadata cannot be written.</summary>
    Stalled,
    Down,
    Full,
    Denied,
}

/// <summary>The store of tiered storage, as one node sees it.</summary>
/// <param name="Cause">The error of the fault, or null.</param>
/// <param name="DiskFullInMs">The time in which the recent writes to tiered topics fill the disk with the least free
/// space, if nothing is copied. Null without such writes.</param>
/// <param name="BadObject">The error of a recent read that met a missing or damaged object, or null.</param>
/// <param name="Strays">The first strays that the node has found.</param>
internal sealed record StoreState(
    string Name, StoreFault Fault, string? Cause, long UploadLagBytes, long? DiskFullInMs, string? BadObject,
    RemoteStray[]? Strays = null);
