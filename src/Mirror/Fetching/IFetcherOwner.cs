namespace KRaftSharp.Mirror.Fetching;

/// <summary>What a <see cref="SourceFetcher"/> needs of its <c>MirrorLink</c>, which gives it partitions and takes them
/// back. Thread-safe.</summary>
internal interface IFetcherOwner
{
    /// <summary>The number of bytes that one fetch may ask for.</summary>
    int MaxFetchBytes { get; }

    /// <summary>Returns the fetcher's new partitions, or null if it must end.</summary>
    /// <param name="isIdle">True if it has no others, so that it ends without new ones.</param>
    List<MirroredPartition>? TakeNew(SourceFetcher fetcher, bool isIdle);

    void TakeBack(MirroredPartition partition);
}
