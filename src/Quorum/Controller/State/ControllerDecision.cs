using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Raft;

namespace KRaftSharp.Quorum.Controller.State;

/// <summary>The records to append for a request or event, and the response to send after they commit.</summary>
/// <param name="IsAtomic">False if the records can be split into batches that each leave a valid state.</param>
internal sealed record ControllerDecision(
    IReadOnlyList<VersionedRecord> Records, IApiMessage? Response, bool IsAtomic = true)
{
    /// <summary>A kraft.version upgrade that the quorum must apply or validate first.</summary>
    public short? KRaftVersion { get; init; }

    /// <summary>The result for a request that cannot be decided yet, because the controller still waits for the
    /// brokers' log reports or for a sign of another controller. It decides the request again after a later request.
    /// </summary>
    public static ControllerDecision Premature { get; } = new([], null);

    /// <summary>Creates a decision with a response and no records.</summary>
    public static ControllerDecision ResponseOnly(IApiMessage response) => new([], response);
}
