using System.Diagnostics;
using KRaftSharp.Log;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Raft.Driver.Context;
using KRaftSharp.Quorum.Raft.Driver.Files;
using KRaftSharp.Quorum.Raft.Driver.Repair;
using KRaftSharp.Quorum.Raft.Messages;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Quorum.Raft.Driver.Wire;

/// <summary>Decodes incoming requests and sends their responses, with payloads in pooled memory.</summary>
internal sealed class RaftResponseWriter(
    RaftOptions options, MetadataLog log, RunningRepair repair, Func<PeerEndpoint?> leaderEndpoint)
{
    private readonly IncomingRequests _requests = new(options);
    private readonly OutgoingResponses _responses = new(leaderEndpoint);

    /// <summary>Returns the converted request or an error response.</summary>
    public (RaftRequest? Request, IApiMessage? Refusal) Read(IApiMessage message, short version) =>
        _requests.Read(message, version);

    /// <summary>Builds the error response of a replica that has not started or has stopped.</summary>
    public static IApiMessage Unavailable(IApiMessage request) => Refusal(request, ErrorCode.BrokerNotAvailable);

    public static IApiMessage Refusal(IApiMessage request, ErrorCode error) => request switch
    {
        VoteRequest => new VoteResponse { ErrorCode = error },
        BeginQuorumEpochRequest => new BeginQuorumEpochResponse { ErrorCode = error },
        EndQuorumEpochRequest => new EndQuorumEpochResponse { ErrorCode = error },
        FetchRequest => new FetchResponse { ErrorCode = error },
        FetchSnapshotRequest => new FetchSnapshotResponse { ErrorCode = error },
        DescribeQuorumRequest => new DescribeQuorumResponse { ErrorCode = error },
        AddRaftVoterRequest => new AddRaftVoterResponse { ErrorCode = error },
        RemoveRaftVoterRequest => new RemoveRaftVoterResponse { ErrorCode = error },
        UpdateRaftVoterRequest => new UpdateRaftVoterResponse { ErrorCode = error },
        _ => throw new UnreachableException(),
    };

    public void Respond(PendingRaftRequest pending, RaftResponse response)
    {
        switch (response)
        {
            case RaftResponse.Fetch { ReadFrom: { } offset } fetch:
                RespondWithRecords(pending, fetch, offset);
                break;
            case RaftResponse.Snapshot { Error: ErrorCode.None } snapshot:
                RespondWithSnapshot(pending, snapshot);
                break;
            default:
                Respond(pending, response, default, null);
                break;
        }
    }

    private void RespondWithRecords(PendingRaftRequest pending, RaftResponse.Fetch response, long offset)
    {
        FetchRequest request = (FetchRequest)pending.Request;
        int maxBytes = Math.Min(
            Math.Min(request.MaxBytes, request.Topics[0].Partitions[0].PartitionMaxBytes), options.FetchMaxBytes);
        LogReadResult read = log.Read(offset, Math.Max(maxBytes, 0), log.EndOffset);
        if (read.Records.IsEmpty && offset < log.EndOffset)
        {
            // No batch can be read at this offset. An empty response would make the follower ask again at once, but
            // after an error it backs off.
            read.Dispose();
            bool isInvalid = log.IsInsideBatch(offset);
            ErrorCode error = isInvalid ? ErrorCode.InvalidRequest : ErrorCode.KafkaStorageError;
            Respond(pending, response with { Error = error }, default, null);
            if (!isInvalid && offset >= log.StartOffset)
            {
                repair.OnUnreadable(offset);
            }

            return;
        }

        Respond(pending, response, read.Records, read.Lease);
    }

    private void RespondWithSnapshot(PendingRaftRequest pending, RaftResponse.Snapshot response)
    {
        FetchSnapshotRequest request = (FetchSnapshotRequest)pending.Request;
        int wanted = Math.Max(Math.Min(request.MaxBytes, options.FetchSnapshotMaxBytes), 1);

        // A chunk can end inside a batch, so no checksum covers a single chunk. Instead, the whole file is checked
        // before its first chunk is sent, and again before its last.
        bool isChecked = response.Position == 0
            || response.Position >= log.Snapshots.SizeOf(response.SnapshotId) - wanted;
        if (!log.Snapshots.Ids.Contains(response.SnapshotId) || (isChecked && !repair.Verify(response.SnapshotId)))
        {
            Respond(pending, response with { Error = ErrorCode.SnapshotNotFound }, default, null);
            return;
        }

        using IStorageFile file = log.Snapshots.Open(response.SnapshotId);
        long size = file.Length;
        if (response.Position < 0 || response.Position >= size)
        {
            Respond(pending, response with { Error = ErrorCode.PositionOutOfRange }, default, null);
            return;
        }

        PooledChunk chunk = new((int)Math.Min(wanted, size - response.Position));
        file.Read(chunk.Memory.Span, response.Position);
        Respond(pending, response with { SizeBytes = size }, chunk.Memory, chunk);
    }

    private void Respond(
        PendingRaftRequest pending, RaftResponse response, ReadOnlyMemory<byte> bytes, IDisposable? lease) =>
        pending.Respond(_responses.ToMessage(pending.Request, pending.Version, response, bytes), lease);
}
