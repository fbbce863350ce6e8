namespace KRaftSharp.Log.Remote.Reading;

/// <summary>The state of <c>ReadAhead</c> for one reader that goes through consecutive blocks. Each block that is
/// loaded ahead refers to its run, so the next fetch finds the run through the block that it reads.</summary>
internal sealed class ReadRun
{
    private const int MaxWindow = 64;
    private const int Growth = 4;

    /// <summary>The number of blocks to load ahead.</summary>
    public int Window { get; private set; } = 1;

    /// <summary>The blocks that no reader has reached. <see cref="AheadShares"/> owns them.</summary>
    public List<CachedPart> Blocks { get; } = [];

    public long Bytes { get; set; }

    /// <summary>Grows the window after a block came late. A slow reader therefore holds little memory.</summary>
    public void Widen() => Window = Math.Min(MaxWindow, Growth * Window);
}
