using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Protocol.Connections;

/// <summary>Times the steps from the name lookup to the login for one new connection, so that a warning or a timeout
/// can name the step that was slow. Thread-safe.</summary>
public sealed class SetupProgress(TimeProvider time)
{
    /// <summary>A setup that takes this long is worth a warning: it outlasts a request of the quorum.</summary>
    public const int SlowMs = 2000;

    private readonly Lock _gate = new();
    private readonly long _startedMs = time.MonotonicMs();
    private long _stepStartedAfterMs;
    private (SetupStep Step, long Ms) _slowest;
    private volatile SetupStep _step;

    public SetupStep Step => _step;

    public long ElapsedMs => time.MonotonicMs() - _startedMs;

    /// <summary>The step that has taken the most time so far. It may be the current one.</summary>
    public SetupStep Slowest
    {
        get
        {
            lock (_gate)
            {
                return SlowestAfter(ElapsedMs).Step;
            }
        }
    }

    /// <summary>Names a step for a message.</summary>
    public static string NameOf(SetupStep step) => step switch
    {
        SetupStep.Lookup => "the name lookup",
        SetupStep.Connect => "the TCP connect",
        SetupStep.Tls => "the TLS handshake",
        SetupStep.Versions => "the first request (ApiVersions)",
        _ => "the SASL authentication",
    };

    public void Enter(SetupStep step)
    {
        lock (_gate)
        {
            long elapsedMs = ElapsedMs;
            _slowest = SlowestAfter(elapsedMs);
            (_step, _stepStartedAfterMs) = (step, elapsedMs);
        }
    }

    private (SetupStep Step, long Ms) SlowestAfter(long elapsedMs) =>
        elapsedMs - _stepStartedAfterMs is var ms && ms >= _slowest.Ms ? (_step, ms) : _slowest;
}
