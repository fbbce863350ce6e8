namespace KRaftSharp.Mirror.State;

/// <summary>The state of a mirror's topic, as users see it.</summary>
internal enum MirrorState
{
    Mirroring,
    Unreachable,
    Stopped,
    Writable,
}
