namespace KRaftSharp.Broker.Handlers.Configs;

/// <summary>The operations of IncrementalAlterConfigs (KIP-339), with their protocol codes.</summary>
internal enum ConfigOperation : sbyte
{
    Set = 0,
    Delete = 1,
    Append = 2,
    Subtract = 3,
}
