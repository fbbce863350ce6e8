using System.Net;
using KRaftSharp.Log.Storage;

namespace KRaftSharp.Broker.Network.Admission;

/// <summary>Limits the connections of one kind of listener: in total, per listener and per address. The inter-broker
/// listener may exceed the total; other listeners then close their least recently used connections (KIP-402).</summary>
/// <param name="protectedListener">The inter-broker listener if there are other listeners; otherwise null.</param>
internal sealed class ConnectionQuota(ConnectionRates rates, string? protectedListener)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, int> _byAddress = new(StringComparer.Ordinal);
    private readonly Dictionary<string, int> _byListener = new(StringComparer.Ordinal);
    private readonly List<Func<bool>> _evictors = [];
    private ConnectionLimits _limits = new();
    private int _count;
    private TaskCompletionSource? _slot;

    public ConnectionRates Rates => rates;

    /// <summary>The storage with which the connections share the file descriptors of the process.</summary>
    public DiskStorage? Disk { get; init; }

    public ConnectionLimits Limits => Volatile.Read(ref _limits);

    /// <param name="closeOldest">Closes the least recently used connection. Returns false if there is none.</param>
    public void Register(string listener, Func<bool> closeOldest)
    {
        if (listener != protectedListener)
        {
            _evictors.Add(closeOldest);
        }
    }

    /// <summary>Completes when the listener may have one more connection.</summary>
    public Task WaitForSlotAsync(string listener)
    {
        lock (_lock)
        {
            if (HasSlot(listener))
            {
                return Task.CompletedTask;
            }

            _slot ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            return WaitAsync(_slot.Task, listener);
        }
    }

    /// <summary>Replaces the limits. Existing connections stay open.</summary>
    public void Update(ConnectionLimits limits)
    {
        lock (_lock)
        {
            _limits = limits;
            Release();
        }
    }

    /// <summary>Counts a connection. Returns false at the limit of the address or of the descriptors; the caller
    /// then closes it.</summary>
    public bool TryAdd(string listener, IPAddress address)
    {
        if (Disk?.TryAddSocket() == false)
        {
            return false;
        }

        string key = address.ToString();
        bool isOverLimit;
        lock (_lock)
        {
            int before = _byAddress.GetValueOrDefault(key);
            if (before >= _limits.MaxByAddress.GetValueOrDefault(key, _limits.MaxPerAddress))
            {
                Disk?.RemoveSocket();
                return false;
            }

            _byAddress[key] = before + 1;
            _byListener[listener] = _byListener.GetValueOrDefault(listener) + 1;
            _count++;
            isOverLimit = _count > _limits.MaxConnections;
        }

        if (isOverLimit)
        {
            _ = _evictors.Exists(static closeOldest => closeOldest());
        }

        return true;
    }

    public void Remove(string listener, IPAddress address)
    {
        Disk?.RemoveSocket();
        string key = address.ToString();
        lock (_lock)
        {
            int left = _byAddress.GetValueOrDefault(key) - 1;
            if (left > 0)
            {
                _byAddress[key] = left;
            }
            else
            {
                _byAddress.Remove(key);
            }

            _byListener[listener]--;
            _count--;
            Release();
        }
    }

    private async Task WaitAsync(Task slot, string listener)
    {
        await slot;
        await WaitForSlotAsync(listener);
    }

    private bool HasSlot(string listener) =>
        _byListener.GetValueOrDefault(listener) < _limits.MaxByListener.GetValueOrDefault(listener, int.MaxValue)
        && (listener == protectedListener || _count < _limits.MaxConnections);

    private void Release()
    {
        _slot?.TrySetResult();
        _slot = null;
    }
}
