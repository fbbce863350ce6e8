using KRaftSharp.Log.Conditions;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Quorum.Transport;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Quorum.Raft.Driver.Context;

/// <summary>The dependencies that the driver and its parts share.</summary>
/// <param name="Directory">metadata.log.dir.</param>
/// <param name="Strand">Runs everything that is not marked otherwise.</param>
internal sealed record DriverContext(
    RaftOptions Options,
    IStorage Storage,
    string Directory,
    ITransport Transport,
    TimeProvider Time,
    Prng Prng,
    ILogger Logger,
    Strand Strand)
{
    public ConditionBoard Conditions { get; init; } = ConditionLog.NewBoard(Time, Logger);

    public RaftStats Stats { get; } = new(Time);
}
