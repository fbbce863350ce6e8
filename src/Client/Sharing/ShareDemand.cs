namespace KRaftSharp.Client.Sharing;

/// <summary>The number of records that the application can take now. The default value asks for none.</summary>
/// <param name="Records">The limit for the fetches to all brokers together.</param>
/// <param name="IsStrict">False if a fetch of one record may wait at each idle broker, beyond the limit.</param>
internal readonly record struct ShareDemand(int Records, bool IsStrict)
{
    /// <summary>Asks each broker for <c>max.poll.records</c>, rounded up to whole batches.</summary>
    public static ShareDemand WholeBatches => new(int.MaxValue, IsStrict: false);
}
