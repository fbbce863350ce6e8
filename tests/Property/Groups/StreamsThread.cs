using System.Collections.Immutable;
using KRaftSharp.Broker.Groups.Streams;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Tests.Property.Groups;

/// <summary>A model stream thread. It runs its assigned tasks, and revokes old tasks before it starts new
/// ones.</summary>
internal sealed class StreamsThread(string id, string processId, string? instanceId = null)
{
    private TaskAssignment? _reported;

    public string ProcessId => processId;

    public bool IsRunning { get; private set; }

    public int Connection { get; private set; }

    /// <summary>The member epoch; 0 before the join.</summary>
    public int Epoch { get; private set; }

    /// <summary>The running tasks.</summary>
    public TaskAssignment Owned { get; private set; } = TaskAssignment.Empty;

    public StreamsGroupHeartbeatRequest Heartbeat(string groupId, bool reportsTasks)
    {
        IsRunning = true;
        StreamsGroupHeartbeatRequest request = new()
        {
            GroupId = groupId,
            MemberId = id,
            InstanceId = instanceId,
            MemberEpoch = Epoch,
            ProcessId = processId,
            RebalanceTimeoutMs = 30_000,
        };
        // Do not report tasks while an assignment is unapplied. If the response were lost, the coordinator (like
        // Kafka's) could reassign the tasks that this thread is about to start.
        if (Epoch == 0 || (reportsTasks && _reported is null))
        {
            request.ActiveTasks = Write(Owned.Active);
            request.StandbyTasks = Write(Owned.Standby);
            request.WarmupTasks = Write(Owned.Warmup);
        }

        if (Epoch == 0)
        {
            request.Topology = StreamsWorld.NewTopology();
        }

        return request;
    }

    public StreamsGroupHeartbeatRequest Leave(string groupId)
    {
        Stop();
        return new StreamsGroupHeartbeatRequest { GroupId = groupId, MemberId = id, MemberEpoch = -1 };
    }

    /// <summary>Drops all tasks after a kill, a leave or a session timeout.</summary>
    public void Stop()
    {
        IsRunning = false;
        Epoch = 0;
        Owned = TaskAssignment.Empty;
        _reported = null;
    }

    public void OnResponse(StreamsGroupHeartbeatResponse response)
    {
        if (response.ErrorCode is ErrorCode.FencedMemberEpoch or ErrorCode.UnknownMemberId
            or ErrorCode.GroupIdNotFound)
        {
            Epoch = 0;
            Owned = TaskAssignment.Empty;
            _reported = null;
            return;
        }

        Assert.Equal(ErrorCode.None, response.ErrorCode);
        Assert.True(response.MemberEpoch >= Epoch, $"epoch {Epoch} became {response.MemberEpoch}");
        Epoch = response.MemberEpoch;
        if (response.ActiveTasks is { } active)
        {
            _reported = new TaskAssignment(Read(active), Read(response.StandbyTasks!), Read(response.WarmupTasks!));
        }
    }

    /// <summary>Reconnects after a lost response.</summary>
    public void Reconnect() => Connection++;

    /// <summary>Applies the latest assignment.</summary>
    public void Settle()
    {
        Owned = _reported ?? Owned;
        _reported = null;
    }

    private static List<StreamsGroupHeartbeatRequest.TaskIds> Write(ImmutableSortedSet<TaskId> tasks) =>
        [.. tasks.GroupBy(task => task.Subtopology).Select(group => new StreamsGroupHeartbeatRequest.TaskIds
        {
            SubtopologyId = group.Key,
            Partitions = [.. group.Select(task => task.Partition)],
        })];

    private static ImmutableSortedSet<TaskId> Read(List<StreamsGroupHeartbeatResponse.TaskIds> tasks) =>
        [.. tasks.SelectMany(group => group.Partitions.Select(
            partition => new TaskId(group.SubtopologyId, partition)))];
}
