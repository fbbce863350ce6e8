using KRaftSharp.Protocol;

namespace KRaftSharp.Broker.Membership;

/// <summary>Detects that the previous holder of this controller's id is still running. The active controller accepts
/// every registration (KIP-919), so the two would replace each other's without end.</summary>
internal sealed class ControllerIdConflict(Uuid own)
{
    // Delayed requests of a dead process can cause a few takeovers.
    private const int MaxTakeovers = 5;

    private Uuid? _predecessor;
    private Uuid? _holder;
    private bool _wasHolder;
    private int _takeovers;

    public bool IsProven => _takeovers >= MaxTakeovers;

    /// <param name="holder">The incarnation that the latest image has for the id.</param>
    public void Observe(Uuid? holder)
    {
        _wasHolder |= holder == own;
        _predecessor = _wasHolder ? _predecessor : holder;
        _takeovers += _holder == own && holder is not null && holder == _predecessor ? 1 : 0;
        _holder = holder;
    }
}
