namespace KRaftSharp.Broker.Network.Logins;

/// <summary>The limits for the connections of a listener that have not logged in yet.</summary>
/// <param name="MaxFrameBytes">sasl.server.max.receive.size</param>
/// <param name="FailureDelayMs">connection.failed.authentication.delay.ms</param>
internal sealed record LoginLimits(int MaxFrameBytes, int FailureDelayMs, int TimeoutMs, int MaxPending);
