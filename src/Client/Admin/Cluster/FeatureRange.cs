namespace KRaftSharp.Client.Admin;

/// <summary>An inclusive range of feature levels.</summary>
public readonly record struct FeatureRange(short MinVersion, short MaxVersion);
