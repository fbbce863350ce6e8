using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Broker.Replication.Partitions;

namespace KRaftSharp.Broker.Handlers.Records;

/// <summary>Checks the records of a producer against the schemas of their topic. The implementation is in the project
/// with the schema registry.</summary>
internal interface IRecordValidation
{
    /// <summary>Returns true if the topic validates nothing, or if a short check finds all records valid. Called on the
    /// connection's strand.</summary>
    bool PassesAtOnce(RequestContext context, Partition partition, ReadOnlySpan<byte> batch);

    /// <summary>Validates a batch for which <c>PassesAtOnce</c> has returned false. It may wait for the schema registry
    /// and for another thread.</summary>
    /// <returns>Null if the batch may be written.</returns>
    Task<BatchRefusal?> JudgeAsync(RequestContext context, Partition partition, ReadOnlyMemory<byte> batch);
}
