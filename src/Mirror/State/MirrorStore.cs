using KRaftSharp.Broker.ControllerClient;
using KRaftSharp.Broker.Network.Scheduling;
using KRaftSharp.Broker.Peers;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Controller.Copies;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Metadata.Loading;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Mirror.State;

/// <summary>Changes the stored state of mirrors and restores at the active controller, as this node. Thread-safe.
/// </summary>
/// <remarks>A call returns when this node's image has the change, and otherwise throws
/// <see cref="MirrorException"/>. After REQUEST_TIMED_OUT the change may still happen.</remarks>
internal sealed class MirrorStore(ControllerChannel controller, MetadataLoader loader, ThreadSwitch otherThread)
{
    private static readonly TimeSpan UsualTimeout = TimeSpan.FromSeconds(15);

    // Shorter than the usual timeout, because the other partitions of a fetch wait while one stores its progress.
    private static readonly TimeSpan ProgressTimeout = TimeSpan.FromSeconds(3);

    public Task CreateAsync(MirrorDefinition mirror, byte[] login) => SendAsync(MirrorChange.Create, Of(mirror, login));

    /// <summary>Stores a changed mirror. Refused unless its revision follows the stored one.</summary>
    public Task AlterAsync(MirrorDefinition mirror, byte[] login) => SendAsync(MirrorChange.Alter, Of(mirror, login));

    /// <summary>Forgets a mirror, its login and its notes. Refused while one of its topics is closed.</summary>
    public async Task DeleteAsync(string mirror)
    {
        await CatchUpAsync(new CopyOwner(mirror));
        await SendAsync(MirrorChange.Delete, new() { Owner = mirror });
    }

    /// <param name="notes">A null text removes its key.</param>
    public Task SetNotesAsync(string mirror, IEnumerable<KeyValuePair<string, string?>> notes) =>
        SendAsync(MirrorChange.SetNotes, new()
        {
            Owner = mirror,
            Notes = [.. notes.Select(static note => new MirrorChangeData.Note { Key = note.Key, Text = note.Value })],
        });

    /// <summary>Creates topics that are closed to producers. The response omits those that the mirror or restore is
    /// already copying.</summary>
    public Task<CreateTopicsResponse> CreateTopicsAsync(
        CopyOwner owner, IReadOnlyList<(CreateTopicsRequest.CreatableTopic Topic, Uuid SourceId)> topics) =>
        CreateTopicsAsync(
            owner, PeerMessages.CreateTopics([.. topics.Select(static one => one.Topic)], UsualTimeout),
            topics.Select(static one => one.SourceId));

    public Task<CreateTopicsResponse> CreateTopicsAsync(
        CopyOwner owner, CreateTopicsRequest request, IEnumerable<Uuid> sourceIds) =>
        SendAsync(MirrorChange.CreateTopics, Of(owner, sourceIds), request, new CreateTopicsResponse());

    /// <summary>Adds partitions. The response omits the topics that the mirror is not copying.</summary>
    public Task<CreatePartitionsResponse> CreatePartitionsAsync(string mirror, CreatePartitionsRequest request) =>
        SendAsync(MirrorChange.CreatePartitions, new() { Owner = mirror }, request, new CreatePartitionsResponse());

    /// <summary>Waits until this node knows every earlier change. Fails if there is no such mirror.</summary>
    public Task CatchUpAsync(CopyOwner owner) => MoveAsync(MirrorChange.Release, owner, []);

    /// <summary>Changes the phase of topics.</summary>
    public Task<MirrorChangeResultData> MoveAsync(
        MirrorChange kind, CopyOwner owner, IEnumerable<Uuid> topics, long hold = CopiedTopic.NoHold)
    {
        MirrorChangeData change = Of(owner, topics);
        change.Hold = hold;
        return SendAsync(kind, change);
    }

    public Task StopAsync(string mirror, Uuid topicId, string reason) =>
        SendAsync(MirrorChange.Stop, new() { Owner = mirror, TopicIds = [topicId], Reason = reason });

    /// <summary>Changes the stored list of what a topic lacks (<c>TopicLacks</c>). A controller of Apache Kafka keeps
    /// no such list. Its refusal is ignored, so that an operator can accept a loss during a migration too.</summary>
    public async Task ChangeLacksAsync(MirrorChange kind, Uuid topicId, IEnumerable<Lack> lacks)
    {
        try
        {
            await SendAsync(kind, new() { TopicIds = [topicId], Body = LackList.Encode(lacks) });
        }
        catch (MirrorException error) when (error.Error == ErrorCode.UnsupportedVersion)
        {
            // The command that has found the loss names it too.
        }
    }

    /// <summary>Stores for a copy what its original already lacked, in place of the entries that it has inherited
    /// earlier.</summary>
    public Task InheritAsync(Uuid topicId, IEnumerable<Lack> ofOriginal)
    {
        List<Lack> lacks = LackList.Join(ofOriginal.Select(static one => one with { IsInherited = true }));
        return lacks.SequenceEqual(loader.Current.Mirrors.StoredLacks(topicId).Where(static one => one.IsInherited))
            ? Task.CompletedTask
            : ChangeLacksAsync(MirrorChange.SetInherited, topicId, lacks);
    }

    /// <summary>Stores the source's epochs and the skipped offsets of partitions (<c>FetchedWriter</c>). Returns the
    /// indexes in the list of those that the controller has refused.</summary>
    public async Task<List<int>> RecordAsync(string mirror, List<MirrorChangeData.Progress> partitions) =>
        (await SendAsync(MirrorChange.Progress, new() { Owner = mirror, Partitions = partitions })).Fenced;

    private static MirrorChangeData Of(MirrorDefinition mirror, byte[] login) =>
        new() { Owner = mirror.Name, Body = VersionPrefixCodec.Encode(mirror.ToData(), 0), Login = login };

    private static MirrorChangeData Of(CopyOwner owner, IEnumerable<Uuid> topics) =>
        new() { Owner = owner.Name, IsRestore = owner.IsRestore, TopicIds = [.. topics] };

    private static MirrorChangeResultData ResultOf(RpcResult sent) => sent.Response switch
    {
        { } response when OwnMessages.MirrorChange.Response.Read(response.UnknownTags) is { } result => result,
        null or AssignReplicasToDirsResponse { ErrorCode: ErrorCode.RequestTimedOut }
            when sent.Status != RpcStatus.UnsupportedVersion => Failed(
                ErrorCode.RequestTimedOut, "This cluster has no active controller. See 'kraftsharp cluster health'."),
        AssignReplicasToDirsResponse { ErrorCode: ErrorCode.PolicyViolation } =>
            Failed(ErrorCode.PolicyViolation, "The change is too large for the metadata log. Select fewer topics."),
        AssignReplicasToDirsResponse { ErrorCode: ErrorCode.ClusterAuthorizationFailed } => Failed(
            ErrorCode.ClusterAuthorizationFailed, "This node needs CLUSTER_ACTION. Add its principal to super.users."),
        _ => Failed(
            ErrorCode.UnsupportedVersion,
            "The active controller is Apache Kafka. Replace it with a KRaftSharp node."),
    };

    private static MirrorChangeResultData Failed(ErrorCode error, string message) =>
        new() { ErrorCode = error, ErrorMessage = message };

    private async Task<T> SendAsync<T>(MirrorChange kind, MirrorChangeData change, IMessage request, T response)
        where T : IMessage
    {
        change.Body = VersionPrefixCodec.Encode(request, request.HighestVersion);
        VersionPrefixCodec.TryDecodeLenient((await SendAsync(kind, change)).Body, response, out _, out _);
        return response;
    }

    private async Task<MirrorChangeResultData> SendAsync(MirrorChange kind, MirrorChangeData change)
    {
        TimeSpan timeout = kind == MirrorChange.Progress ? ProgressTimeout : UsualTimeout;
        change.Kind = (sbyte)kind;
        AssignReplicasToDirsRequest carrier = new()
        {
            BrokerId = -1,
            UnknownTags = OwnMessages.MirrorChange.ToFields(change),
        };
        MirrorChangeResultData result;
        using (RpcResult sent = await controller.SendAsync(carrier, maxVersion: 0, timeout))
        {
            result = ResultOf(sent);
        }

        await loader.WaitForOffsetAsync(result.MetadataOffset, timeout);
        await otherThread;
        if (loader.Current.Provenance.EndOffset < result.MetadataOffset)
        {
            result = Failed(ErrorCode.RequestTimedOut, "The metadata of this node lags behind the controller.");
        }

        return result.ErrorCode == ErrorCode.None
            ? result
            : throw new MirrorException(result.ErrorCode, result.ErrorMessage ?? "");
    }
}
