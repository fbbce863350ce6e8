namespace KRaftSharp.Protocol.Compression;

/// <summary>A small pool of zstd contexts. Creating one costs more than compressing a small batch.</summary>
/// <remarks>Thread-safe and lock-free. A context that is returned to a full pool is freed.</remarks>
internal sealed class ZstdContexts(Func<nint> create, Action<nint> free)
{
    private static readonly int Kept = Math.Max(8, 2 * Environment.ProcessorCount);

    private readonly nint[] _slots = new nint[Kept];

    public nint Take()
    {
        for (int i = 0; i < Kept; i++)
        {
            nint context = _slots[i] == 0 ? 0 : Interlocked.Exchange(ref _slots[i], 0);
            if (context != 0)
            {
                return context;
            }
        }

        nint created = create();
        return created != 0 ? created : throw new InsufficientMemoryException("cannot allocate a zstd context");
    }

    public void Return(nint context)
    {
        for (int i = 0; i < Kept; i++)
        {
            if (_slots[i] == 0 && Interlocked.CompareExchange(ref _slots[i], context, 0) == 0)
            {
                return;
            }
        }

        free(context);
    }
}
