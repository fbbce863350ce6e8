namespace KRaftSharp.Client.Sharing;

/// <summary>The limits of one ShareFetch request, as the <see cref="ShareFetchPlanner"/> has chosen them.</summary>
/// <param name="Reserved">The part of the demand that no other broker is asked for until this one responds.</param>
internal readonly record struct PlannedFetch(
    int MaxRecords, int MaxWaitMs, int Reserved, ShareAcquireMode Mode = ShareAcquireMode.RecordLimit);
