namespace KRaftSharp.Tests.Growth;

/// <summary>The things of which the logs of an old node have many.</summary>
public enum Growing
{
    Bytes,
    Segments,
    Transactions,
    Producers,
    Epochs,
    Keys,
    Partitions,
}
