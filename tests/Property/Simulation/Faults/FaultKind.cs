namespace KRaftSharp.Tests.Property.Simulation.Faults;

/// <summary>The faults that the simulator injects.</summary>
internal enum FaultKind
{
    /// <summary>SIGKILL: the page cache survives. The node starts again after the fault's duration.</summary>
    KillProcess,

    /// <summary>Power loss: unsynced writes are lost, kept or torn. The node starts again after the duration.</summary>
    KillMachine,

    /// <summary>Power loss between two writes of one event.</summary>
    KillMachineMidWrite,

    /// <summary>A graceful stop, then a start.</summary>
    Stop,

    /// <summary>Every process dies at the same moment.</summary>
    KillAllProcesses,

    /// <summary>Every machine loses power at the same moment.</summary>
    KillAllMachines,

    /// <summary>The process is paused. Its connections stay open.</summary>
    Pause,

    /// <summary>Traffic to and from the target is blocked.</summary>
    Isolate,

    /// <summary>Traffic from the target is blocked.</summary>
    Mute,

    /// <summary>Traffic to the target is blocked.</summary>
    Deafen,

    /// <summary>Only the link between the target and the next node is cut.</summary>
    CutOneLink,

    /// <summary>Connections of the target break repeatedly.</summary>
    BreakConnections,

    /// <summary>Frames of the target take up to a second.</summary>
    Stall,

    /// <summary>The target's syncs take up to 800 ms.</summary>
    SlowDisk,

    /// <summary>The target's disk is full; when there is room again the node is restarted.</summary>
    FullDisk,

    /// <summary>A sync of the target fails; the node is restarted after the duration.</summary>
    FailedFlush,

    /// <summary>The target's wall clock jumps, up to an hour ahead or back, and later returns.</summary>
    ClockJump,

    /// <summary>Every event of the target takes time, as on an overloaded machine.</summary>
    SlowNode,

    /// <summary>Random links are cut and restored several times a second.</summary>
    Flap,

    /// <summary>The target executes requests, but responses are lost, which causes retries.</summary>
    LoseAnswers,

    /// <summary>Some frames are delayed beyond the timeout, so a retry overtakes the original request.</summary>
    Overtake,

    /// <summary>The process dies and restarts with corrupted bits in its latest files.</summary>
    FlipBits,

    /// <summary>SIGKILL of one or all nodes when a transaction, offset or generation commit next reaches a given
    /// step. In a durable run, it can be a power loss.</summary>
    KillAtCommitStep,

    /// <summary>Traffic between the target and the other nodes is blocked. Clients still reach it.</summary>
    CutFromNodes,

    /// <summary>Traffic from the target to the other nodes is blocked.</summary>
    MuteToNodes,

    /// <summary>The target's connections to and from controller ports are blocked.</summary>
    CutControllerPort,

    /// <summary>Traffic is blocked between brokers and controllers, or around a minority of combined nodes.</summary>
    CutGroups,

    /// <summary>A firewall rejects other nodes at the target's broker port, or separate controllers at all.</summary>
    RejectBrokerPort,

    /// <summary>A firewall rejects other nodes at the target's controller port.</summary>
    RejectControllerPort,

    /// <summary>All connections to the target's controller port are reset once.</summary>
    ResetConnections,

    /// <summary>Every machine loses power. They return one by one, and the target last.</summary>
    Blackout,

    /// <summary>The target stops, often in a blackout, and returns with a new disk for its partitions.</summary>
    ReplaceDisk,

    /// <summary>The target stops, often in a blackout, and returns without the folder of one partition.</summary>
    LoseFolder,

    /// <summary>Calls to the folder of one partition hang on the target.</summary>
    HangingFolder,

    /// <summary>Calls to the folder of one partition hang on all nodes.</summary>
    HangingFolderEverywhere,

    /// <summary>Calls to the target's second log directory hang.</summary>
    HangingDirectory,

    /// <summary>Calls to the folder of the target's metadata log hang.</summary>
    HangingMetadata,

    /// <summary>All writes and syncs of the target hang.</summary>
    HangingNode,

    /// <summary>All writes and syncs of all nodes hang.</summary>
    HangingAllNodes,

    /// <summary>The target's syncs hang, while its writes pass.</summary>
    HangingFlushes,

    /// <summary>Each write to one log of the target takes seconds.</summary>
    SlowWrites,

    /// <summary>The object store is down, full, missing or refuses the login, for the target or for all nodes.
    /// </summary>
    StoreOutage,

    /// <summary>Calls to the object store take up to three seconds.</summary>
    SlowStore,

    /// <summary>Calls to the object store fail, lose their response, or fail and take effect later.</summary>
    StoreErrors,

    /// <summary>SIGKILL of the node that next writes or deletes an object.</summary>
    KillAtStoreCall,

    /// <summary>A follower is down while its leader uploads. Then the leader dies, and the follower is elected.
    /// </summary>
    LoseBranch,

    /// <summary>A file of the target's metadata log is deleted, cut, partly zeroed, or changed in one bit.</summary>
    DamageMetadata,

    /// <summary>Any file of one node's logs is deleted, cut, partly zeroed, or changed in one bit.</summary>
    DamageFile,

    /// <summary>Another program takes all free space of the target's disk.</summary>
    FillDisk,

    /// <summary>Other programs take all free space of all disks.</summary>
    FillAllDisks,

    /// <summary>The target's disk takes nothing more, but reports that it is empty.</summary>
    ExceedQuota,

    /// <summary>The target's disk has room, but reports that it is full.</summary>
    ReportNoRoom,

    /// <summary>The target's disk reports a size of zero.</summary>
    ReportNoNumbers,

    /// <summary>An object of each segment that is uploaded meanwhile can vanish from the store, or be cut.</summary>
    LoseObjects,

    /// <summary>The target dies a few writes after it next begins to replace or delete a segment. It loses power if
    /// the run is durable.</summary>
    KillAtSegmentChange,
}
