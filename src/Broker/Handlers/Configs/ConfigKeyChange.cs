namespace KRaftSharp.Broker.Handlers.Configs;

/// <summary>The change to one key in a <see cref="ConfigAlteration"/>.</summary>
internal readonly record struct ConfigKeyChange(string Name, ConfigOperation Operation, string? Value);
