using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Broker.Replication.Partitions;

namespace KRaftSharp.Broker.Handlers.Records;

/// <summary>Checks the records of a producer against the schemas of their topic. The project that has the schema
/// registry supplies it.</summary>
internal interface IRecordValidation
{
    /// <summary>Returns true if the topic validates nothing, or if a short check finds all records valid. Called on the
    /// connection's strand.</summary>
    bool PassesAtOnce(RequestContext context, Partition partition, ReadOnlySpan<byte> batch);

    /// <summary>Decides on a batch that did not pass at once. It may wait for the registry and for another thread.
    /// </summary>
    /// <returns>Null if the batch may be written.</returns>
    Task<BatchRefusal?> JudgeAsync(RequestContext context, Partition partition, ReadOnlyMemory<byte> batch);
}
