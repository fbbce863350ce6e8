using System.Runtime.InteropServices;
using KRaftSharp.Broker.Events;
using KRaftSharp.Broker.Peers;
using KRaftSharp.Mirror.State;
using KRaftSharp.Mirror.Writing;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Mirror.Copies;

/// <summary>Runs one <see cref="RestoreStep"/> of 'kraftsharp restore' on a broker. A restore creates topics that are
/// closed to producers, appends the batches with their original offsets (<c>CopyWriter</c>), and then opens the
/// topics.</summary>
internal sealed class RestoreSteps(RestoreData request, MirrorLeaders broker, EventLog events, Actor author)
{
    private const int MaxTimeoutMs = 120_000;

    private readonly MirrorServices _services = broker.Services;
    private readonly CopyOwner _owner = new(request.RestoreId, IsRestore: true);
    private readonly int _timeoutMs = Math.Clamp(request.TimeoutMs, 0, MaxTimeoutMs);

    public async Task<RestoreResultData> RunAsync()
    {
        CreateTopicsRequest creation = new();
        try
        {
            return (RestoreStep)request.Step switch
            {
                RestoreStep.Describe => await BeginAsync(creation),
                RestoreStep.Begin when VersionPrefixCodec.TryDecode(request.Creation, creation, out _, out _) =>
                    await BeginAsync(creation),
                RestoreStep.Append => new() { Appends = [.. await Task.WhenAll(request.Appends.Select(AppendAsync))] },
                RestoreStep.Finish => await FinishAsync(),
                _ => new() { ErrorCode = ErrorCode.InvalidRequest, ErrorMessage = "The request is malformed." },
            };
        }
        catch (MirrorException error)
        {
            return new() { ErrorCode = error.Error, ErrorMessage = error.Message };
        }
    }

    private RestoreResultData Describe() => new()
    {
        Topics = _services.TopicsOf(_owner)
            .ConvertAll(static one => new RestoreResultData.Topic { Name = one.Topic.Name, TopicId = one.Topic.Id }),
    };

    private async Task<RestoreResultData> BeginAsync(CreateTopicsRequest creation)
    {
        // A step that is repeated asks for its topics again.
        string[] added = [.. creation.Topics.Select(one => one.Name).Except(Describe().Topics.Select(one => one.Name))];
        await _services.Store.CreateTopicsAsync(_owner, creation, sourceIds: []);
        RestoreResultData result = Describe();
        Tell(result.Topics.Select(one => one.Name).Intersect(added), "created by a restore");
        return result;
    }

    private async Task<RestoreResultData> FinishAsync()
    {
        await _services.Store.CatchUpAsync(_owner);
        RestoreResultData result = Describe();
        foreach ((Uuid id, ReadOnlyMemory<byte> lacks) in result.Topics.Join(
            request.Lacks, topic => topic.Name, one => one.Topic, (topic, one) => (topic.TopicId, one.Entries)))
        {
            await _services.Store.InheritAsync(id, LackList.Decode(lacks));
        }

        SwitchResult finished = await new Failover(_owner, _services, new(_services)).RunAsync(_ => true, _timeoutMs);
        if (finished.Error is { } error)
        {
            throw new MirrorException(ErrorCode.RequestTimedOut, error);
        }

        Tell(result.Topics.Select(one => one.Name), "restored, and opened for writes");
        return result;
    }

    private void Tell(IEnumerable<string> topics, string what)
    {
        foreach (string topic in topics)
        {
            events.Add(NodeEvent.OfTopic(EventKinds.Change, topic, what).By(author));
        }
    }

    private async Task<RestoreResultData.AppendResult> AppendAsync(RestoreData.Append piece)
    {
        if (broker.Replicas.Get(piece.TopicId, piece.PartitionIndex) is not { } partition)
        {
            bool isKnown = _services.Image.Topics.Partition(piece.TopicId, piece.PartitionIndex) is not null;
            return new() { ErrorCode = isKnown ? ErrorCode.NotLeaderOrFollower : ErrorCode.UnknownTopicId };
        }

        CopyAppend append = new(
            _owner, partition.View.LeaderEpoch, piece.FromOffset, piece.LogStartOffset,
            MemoryMarshal.AsMemory(piece.Batches));
        Backoff backoff = new(_services.Time, 1, 20) { TimeoutMs = _timeoutMs };
        CopyResult result = await broker.Writer.AppendAsync(partition, append);
        while (result is { Error: ErrorCode.None, IsReplicated: false } && !piece.HasMore)
        {
            // The log start moves only below the high watermark, so the step is repeated without its batches.
            result = await backoff.WaitAsync()
                ? await broker.Writer.AppendAsync(partition, append with { Batches = default })
                : result with { Error = ErrorCode.RequestTimedOut };
        }

        return new() { ErrorCode = result.Error, ErrorMessage = result.Message, EndOffset = result.EndOffset };
    }
}
