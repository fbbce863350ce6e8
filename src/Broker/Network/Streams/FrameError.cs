namespace KRaftSharp.Broker.Network.Streams;

/// <summary>The reason why received bytes cannot be split into frames.</summary>
internal enum FrameError
{
    None,
    NegativeLength,
    TooLong,
}
