using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Controller.Partitions;
using KRaftSharp.Quorum.Controller.State;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Raft;

namespace KRaftSharp.Quorum.Controller.Brokers;

/// <summary>Registers and unregisters brokers and controllers.</summary>
/// <remarks>Each start of a broker is a new incarnation, with a random id. Its registration gives it a broker epoch,
/// which is the offset of the registration's record: a broker that is registered at offset 500 sends the epoch 500 in
/// its later requests. So the controller can reject a delayed request of an earlier process. A new incarnation begins
/// fenced, and <see cref="HeartbeatControl"/> unfences it.</remarks>
internal sealed class ClusterControl(ControllerState state, BrokerSessions sessions, PartitionControl partitions)
{
    /// <param name="nextOffset">The offset of the next record. A new broker epoch is the offset of its
    /// registration.</param>
    public ControllerDecision Register(BrokerRegistrationRequest request, long nextOffset, long nowMs)
    {
        BrokerRegistration? existing = state.Image.Cluster.Broker(request.BrokerId);
        ErrorCode error = Check(request, existing, nowMs);
        if (error != ErrorCode.None)
        {
            return ControllerDecision.ResponseOnly(new BrokerRegistrationResponse { ErrorCode = error });
        }

        bool isSameIncarnation = existing?.IncarnationId == request.IncarnationId;
        List<VersionedRecord> records = [];
        RegisterBrokerRecord record = ToRecord(request, state.MetadataVersion);
        if (isSameIncarnation)
        {
            record.BrokerEpoch = existing!.Epoch;
            record.Fenced = existing.IsFenced;
            record.InControlledShutdown = existing.InControlledShutdown;
        }
        else
        {
            record.Fenced = true;
            if (existing is not null)
            {
                // The old incarnation has ended, so it leaves its leaderships and ISRs. A broker sends its previous
                // epoch only after a clean shutdown. Without that epoch it may have lost unflushed records, and must
                // not stay eligible as a leader.
                partitions.RemoveBroker(
                    request.BrokerId, records, mayHaveLostData: request.PreviousBrokerEpoch != existing.Epoch);
            }

            record.BrokerEpoch = nextOffset + records.Count;
        }

        records.Add(new VersionedRecord(record, state.MetadataVersion.RegisterBrokerRecordVersion));
        return new ControllerDecision(
            records, new BrokerRegistrationResponse { BrokerEpoch = record.BrokerEpoch }, IsAtomic: false);
    }

    public ControllerDecision Unregister(UnregisterBrokerRequest request)
    {
        BrokerRegistration? broker = state.Image.Cluster.Broker(request.BrokerId);
        if (broker is null)
        {
            return ControllerDecision.ResponseOnly(new UnregisterBrokerResponse
            {
                ErrorCode = ErrorCode.BrokerIdNotRegistered,
                ErrorMessage = $"Broker ID {request.BrokerId} is not currently registered",
            });
        }

        List<VersionedRecord> records = [];
        partitions.RemoveBroker(broker.Id, records, mayHaveLostData: true);
        records.AddRange(DrainRemains.Remove(state.Image.Configs, broker.Id));
        if (FileSettings.AreKnown(state.Image, broker.Id))
        {
            records.Add(CopyRecords.Record(FileSettings.NoteOf(broker.Id), null));
        }

        records.Add(new VersionedRecord(
            new UnregisterBrokerRecord { BrokerId = broker.Id, BrokerEpoch = broker.Epoch }, 0));
        return new ControllerDecision(records, new UnregisterBrokerResponse(), IsAtomic: false);
    }

    public ControllerDecision Register(ControllerRegistrationRequest request)
    {
        if (!state.MetadataVersion.IsControllerRegistrationSupported)
        {
            return ControllerDecision.ResponseOnly(new ControllerRegistrationResponse
            {
                ErrorCode = ErrorCode.UnsupportedVersion,
                ErrorMessage = "The current MetadataVersion is too old to support controller registrations.",
            });
        }

        if (request.Listeners.Count == 0)
        {
            return ControllerDecision.ResponseOnly(new ControllerRegistrationResponse
            {
                ErrorCode = ErrorCode.InvalidRegistration,
                ErrorMessage = $"No listeners found for controller {request.ControllerId}",
            });
        }

        RegisterControllerRecord record = new()
        {
            ControllerId = request.ControllerId,
            IncarnationId = request.IncarnationId,
            ZkMigrationReady = request.ZkMigrationReady,
            EndPoints =
            [
                .. request.Listeners.Select(end => new RegisterControllerRecord.ControllerEndpoint
                {
                    Name = end.Name,
                    Host = end.Host,
                    Port = end.Port,
                    SecurityProtocol = end.SecurityProtocol,
                }),
            ],
            Features =
            [
                .. request.Features.Select(feature => new RegisterControllerRecord.ControllerFeature
                {
                    Name = feature.Name,
                    MinSupportedVersion = feature.MinSupportedVersion,
                    MaxSupportedVersion = feature.MaxSupportedVersion,
                }),
            ],
        };
        return new ControllerDecision([new VersionedRecord(record, 0)], new ControllerRegistrationResponse());
    }

    public ControllerDecision Unregister(UnregisterControllerRequest request)
    {
        if (!state.Image.Cluster.Controllers.ContainsKey(request.ControllerId))
        {
            return ControllerDecision.ResponseOnly(new UnregisterControllerResponse
            {
                ErrorCode = ErrorCode.ControllerIdNotRegistered,
                ErrorMessage = $"Controller ID {request.ControllerId} is not currently registered.",
            });
        }

        // Feature upgrades check only registered controllers, so one could set a level that this voter cannot run
        // (KAFKA-20865).
        if (state.IsVoter(request.ControllerId))
        {
            return ControllerDecision.ResponseOnly(new UnregisterControllerResponse
            {
                ErrorCode = ErrorCode.InvalidRequest,
                ErrorMessage = $"Controller {request.ControllerId} is a voter. Remove it from the voters before you "
                    + "unregister it.",
            });
        }

        if (!state.MetadataVersion.IsControllerUnregistrationSupported)
        {
            return ControllerDecision.ResponseOnly(new UnregisterControllerResponse
            {
                ErrorCode = ErrorCode.UnsupportedVersion,
                ErrorMessage = "Unregistering a controller needs metadata.version 4.4-IV2. A stopped controller that "
                    + "is no voter does not block that upgrade.",
            });
        }

        UnregisterControllerRecord record = new() { ControllerId = request.ControllerId };
        return new ControllerDecision([new VersionedRecord(record, 0)], new UnregisterControllerResponse());
    }

    private static RegisterBrokerRecord ToRecord(BrokerRegistrationRequest request, MetadataVersion version) => new()
    {
        BrokerId = request.BrokerId,
        IncarnationId = request.IncarnationId,
        Rack = request.Rack,
        LogDirs = version.IsDirectoryAssignmentSupported ? [.. request.LogDirs] : [],
        EndPoints =
        [
            .. request.Listeners.Select(end => new RegisterBrokerRecord.BrokerEndpoint
            {
                Name = end.Name,
                Host = end.Host,
                Port = end.Port,
                SecurityProtocol = end.SecurityProtocol,
            }),
        ],
        Features =
        [
            .. request.Features.Select(feature => new RegisterBrokerRecord.BrokerFeature
            {
                Name = feature.Name,
                MinSupportedVersion = feature.MinSupportedVersion,
                MaxSupportedVersion = feature.MaxSupportedVersion,
            }),
        ],
    };

    private ErrorCode Check(BrokerRegistrationRequest request, BrokerRegistration? existing, long nowMs)
    {
        if (request.ClusterId != state.Options.ClusterId)
        {
            return ErrorCode.InconsistentClusterId;
        }

        if (existing is not null && existing.IncarnationId != request.IncarnationId
            && sessions.IsAlive(existing.Id, existing.Epoch, nowMs))
        {
            return ErrorCode.DuplicateBrokerRegistration;
        }

        if (request.IsMigratingZkBroker)
        {
            return ErrorCode.BrokerIdNotRegistered;
        }

        if (!SupportsFinalizedFeatures(request))
        {
            return ErrorCode.UnsupportedVersion;
        }

        bool needsDirectories = state.MetadataVersion.IsDirectoryAssignmentSupported;
        return needsDirectories && !AreValidDirectories(request.LogDirs, request.BrokerId)
            ? ErrorCode.InvalidRegistration
            : ErrorCode.None;
    }

    // A broker that omits a feature supports only level 0.
    private bool SupportsFinalizedFeatures(BrokerRegistrationRequest request)
    {
        Dictionary<string, VersionRange> supported = [];
        foreach (BrokerRegistrationRequest.Feature feature in request.Features)
        {
            supported[feature.Name] = new VersionRange(feature.MinSupportedVersion, feature.MaxSupportedVersion);
        }

        return state.Image.Features.FinalizedLevels.All(finalized =>
            supported.TryGetValue(finalized.Key, out VersionRange range) && range.Contains(finalized.Value));
    }

    private bool AreValidDirectories(List<Uuid> directories, int brokerId) => directories.Count > 0
        && new HashSet<Uuid>(directories).Count == directories.Count
        && !directories.Exists(DirectoryIds.IsReserved)
        && !state.Image.Cluster.Brokers.Values.Any(other =>
            other.Id != brokerId && other.Directories.Any(directories.Contains));
}
