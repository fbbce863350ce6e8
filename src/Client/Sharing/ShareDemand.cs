namespace KRaftSharp.Client.Sharing;

/// <summary>The number of records that the application can take now. The default value asks for none.</summary>
/// <param name="Records">The limit for the fetches to all brokers together.</param>
/// <param name="IsStrict">False if a fetch of one record may wait at each idle broker, beyond the limit.</param>
/// <param name="SetsStart">True to send fetches that acquire nothing. A broker chooses a new group's start offset at
/// the first fetch of a partition.</param>
internal readonly record struct ShareDemand(int Records, bool IsStrict, bool SetsStart = false)
{
    public static ShareDemand OnlyStart => new(Records: 0, IsStrict: true, SetsStart: true);

    /// <summary>Asks each broker for <c>max.poll.records</c>, rounded up to whole batches.</summary>
    public static ShareDemand WholeBatches => new(int.MaxValue, IsStrict: false);
}
