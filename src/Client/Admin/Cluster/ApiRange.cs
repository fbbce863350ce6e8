using KRaftSharp.Protocol;

namespace KRaftSharp.Client.Admin;

/// <summary>The inclusive range of versions that a broker supports for one API.</summary>
public readonly record struct ApiRange(ApiKey Key, short MinVersion, short MaxVersion);
