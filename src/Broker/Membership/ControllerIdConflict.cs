using KRaftSharp.Protocol;

namespace KRaftSharp.Broker.Membership;

/// <summary>Detects that another controller with this node's id is still running.</summary>
/// <remarks>The active controller accepts every registration (KIP-919), and each controller registers again when the
/// metadata does not show it. So two processes with one id would replace each other without end. A takeover is a
/// registration of the earlier process that replaces this one's. After five of them, this process, the newer one,
/// stops.</remarks>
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
