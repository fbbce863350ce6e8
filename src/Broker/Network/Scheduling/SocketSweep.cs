namespace KRaftSharp.Broker.Network.Scheduling;

/// <summary>Serves all sockets of the process from the pool, while the <see cref="ThreadWatch"/> finds a socket thread
/// blocked.</summary>
/// <remarks>The sockets of a blocked thread get no events. So a pass tries the pending operations of every socket,
/// every few milliseconds. A socket that continues may block its pool thread in the same disk. So the threads of a pass
/// share one position in the list, and each <see cref="Advance"/> adds a thread that goes on behind the blocked
/// one.</remarks>
internal sealed class SocketSweep(RuntimeSockets runtime)
{
    private const int SocketsPerPauseMs = 250;

    private Pass _pass = new([]);

    /// <summary>The time until the next <see cref="Advance"/>. It keeps the sweep below half a core.</summary>
    public int PauseMs => 2 + (_pass.Sockets.Length / SocketsPerPauseMs);

    /// <summary>Helps the current pass, or starts the next. One caller at a time.</summary>
    public void Advance()
    {
        if (_pass.IsDone)
        {
            _pass = new Pass(runtime.All);
        }

        Pass pass = _pass;
        if (pass.TryInvite())
        {
            NodeScheduler.RunInPool(() => pass.Run(runtime));
        }
    }

    private sealed class Pass(object?[] sockets)
    {
        private int _taken;
        private bool _isInvited;

        public object?[] Sockets => sockets;

        public bool IsDone => Volatile.Read(ref _taken) >= sockets.Length;

        /// <summary>Returns false while the last helper still waits for a thread.</summary>
        public bool TryInvite() => !Interlocked.Exchange(ref _isInvited, true);

        public void Run(RuntimeSockets runtime)
        {
            Volatile.Write(ref _isInvited, false);
            for (int next; (next = Interlocked.Increment(ref _taken) - 1) < sockets.Length;)
            {
                if (Volatile.Read(ref sockets[next]) is { } socket)
                {
                    runtime.Continue(socket);
                }
            }
        }
    }
}
