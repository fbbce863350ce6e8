using KRaftSharp.Protocol;

namespace KRaftSharp.Log.Remote.Layout;

/// <summary>The segment that the key of an object names.</summary>
public readonly record struct ObjectName(string Topic, Uuid TopicId, int Partition, long StartOffset, Uuid SegmentId);
