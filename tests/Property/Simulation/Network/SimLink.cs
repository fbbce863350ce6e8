namespace KRaftSharp.Tests.Property.Simulation.Network;

/// <summary>One direction between two hosts.</summary>
internal sealed class SimLink
{
    private const int UsualStallMs = 1000;

    /// <summary>True while the link is cut. Frames are retransmitted and arrive late, as with TCP.</summary>
    public bool IsBlocked { get; set; }

    /// <summary>The server port whose connections are cut.</summary>
    public int? BlockedPort { get; set; }

    /// <summary>The server port at which a firewall answers each packet with a reset.</summary>
    public int? RejectedPort { get; set; }

    /// <summary>The latency range in microseconds.</summary>
    public (int MinUs, int MaxUs) Delay { get; set; } = (100, 1500);

    /// <summary>The rate of frames that break their connection.</summary>
    public int BreaksPermille { get; set; }

    /// <summary>The rate of requests whose connection breaks between execution and response.</summary>
    public int ResponseLossPermille { get; set; }

    /// <summary>The rate of frames that are delayed by up to <see cref="LongestStallMs"/>.</summary>
    public int StallsPermille { get; set; }

    /// <summary>The maximum stall. Above the request timeout, a retry can overtake its original.</summary>
    public int LongestStallMs { get; set; } = UsualStallMs;

    public void Heal()
    {
        IsBlocked = false;
        BlockedPort = null;
        RejectedPort = null;
        BreaksPermille = 0;
        ResponseLossPermille = 0;
        StallsPermille = 0;
        LongestStallMs = UsualStallMs;
    }
}
