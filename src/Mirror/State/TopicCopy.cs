using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Mirror.State;

/// <summary>A topic of a mirror or a restore with its stored state, from one image.</summary>
internal sealed record TopicCopy(TopicImage Topic, CopiedTopic Copy);
