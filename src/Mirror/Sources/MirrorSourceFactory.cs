using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Mirror.Sources;

/// <summary>Prepares the connections to a source without opening one. May read files, so it is never called on a
/// strand. Does not throw: with an invalid login all requests fail, and the source names the cause.</summary>
internal delegate IMirrorSource MirrorSourceFactory(MirrorDefinition mirror, byte[] login);
