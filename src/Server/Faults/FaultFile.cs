using System.IO.MemoryMappedFiles;
using System.Text.Json;

namespace KRaftSharp.Server.Faults;

/// <summary>The faults of a <c>dev</c> cluster, in a file that the tool and all its nodes map into memory.
/// Thread-safe.</summary>
/// <remarks>So a fault is in force on every node when its command returns, has one count of hits, and outlives a
/// killed node. No process takes a lock, because any of them can be paused or killed. The file has a header with a
/// count of changes, the last id and the process id of each node, and then a slot for each fault.</remarks>
internal sealed unsafe class FaultFile : IDisposable
{
    /// <summary>The name beside the configs of the nodes. Only <c>dev</c> creates it.</summary>
    public const string Name = ".faults";

    private const int MaxNodes = 254;
    private const int HeaderBytes = (2 + MaxNodes) * sizeof(long);
    private const int Slots = 32;
    private const int SlotBytes = 1024;
    private const int FileBytes = HeaderBytes + (Slots * SlotBytes);

    // A slot begins with its state, which has the id in its high half and the hits in its low half. JSON follows.
    private const long Free = 0;
    private const long BeingWritten = -1;

    private readonly MemoryMappedFile _file;
    private readonly MemoryMappedViewAccessor _view;
    private readonly byte* _start;
    private volatile Snapshot _known = new(-1, []);

    private FaultFile(FileStream stream)
    {
        _file = MemoryMappedFile.CreateFromFile(
            stream, null, 0, MemoryMappedFileAccess.ReadWrite, HandleInheritability.None, leaveOpen: false);
        _view = _file.CreateViewAccessor();
        _start = (byte*)_view.SafeMemoryMappedViewHandle.DangerousGetHandle() + _view.PointerOffset;
    }

    /// <summary>The faults in force, oldest first. It is the same list until they change.</summary>
    public IReadOnlyList<SharedFault> Faults
    {
        get
        {
            (Snapshot known, long changes) = (_known, Volatile.Read(ref Changes));
            return (known.Changes == changes ? known : _known = new(changes, Read(known.Faults))).Faults;
        }
    }

    private ref long Changes => ref *(long*)_start;

    /// <summary>Creates a file without faults. Its bytes are written, so that a full disk cannot fail an access later.
    /// </summary>
    public static void Create(string path) => File.WriteAllBytes(path, new byte[FileBytes]);

    /// <summary>Returns null if there is no such file.</summary>
    public static FaultFile? Open(string path) => new FileInfo(path) is { Exists: true, Length: FileBytes }
        ? new(new FileStream(path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete))
        : null;

    /// <summary>Notes that a process applies the faults.</summary>
    public void Attach(int nodeId, int pid)
    {
        if (nodeId is >= 0 and < MaxNodes)
        {
            Volatile.Write(ref ((long*)_start)[2 + nodeId], pid);
        }
    }

    public bool IsAttached(int nodeId, int pid) =>
        nodeId is >= 0 and < MaxNodes && Volatile.Read(ref ((long*)_start)[2 + nodeId]) == pid;

    /// <exception cref="ArgumentException">The fault is invalid, or there is no room for it.</exception>
    public FaultData Add(FaultSpec spec)
    {
        spec.ToRule();
        byte[] json = JsonSerializer.SerializeToUtf8Bytes(spec, FaultJson.Default.FaultSpec);
        if (json.Length >= TextOf(0).Length)
        {
            throw new ArgumentException($"the names of a fault must fit into {TextOf(0).Length} bytes of JSON");
        }

        for (int slot = 0; slot < Slots; slot++)
        {
            if (Interlocked.CompareExchange(ref StateOf(slot), BeingWritten, Free) == Free)
            {
                TextOf(slot).Clear();
                json.CopyTo(TextOf(slot));
                int id = (int)Interlocked.Increment(ref ((long*)_start)[1]);
                Volatile.Write(ref StateOf(slot), (long)id << 32);
                Interlocked.Increment(ref Changes);
                return new FaultData(id, spec, 0);
            }
        }

        throw new ArgumentException($"the cluster has {Slots} faults, which is the limit; heal some first");
    }

    /// <summary>Unmaps the file. No other member may be in use at that time or afterwards.</summary>
    public void Dispose()
    {
        _view.Dispose();
        _file.Dispose();
    }

    private ref long StateOf(int slot) => ref *(long*)(_start + HeaderBytes + (slot * SlotBytes));

    private Span<byte> TextOf(int slot) =>
        new(_start + HeaderBytes + (slot * SlotBytes) + sizeof(long), SlotBytes - sizeof(long));

    private int IdOf(int slot) => (int)(Volatile.Read(ref StateOf(slot)) >> 32);

    private SharedFault[] Read(SharedFault[] known) =>
    [
        .. Enumerable.Range(0, Slots).Select(slot => Array.Find(known, one => one.Id == IdOf(slot)) ?? Read(slot))
            .OfType<SharedFault>().OrderBy(static fault => fault.Id),
    ];

    private SharedFault? Read(int slot)
    {
        int id = IdOf(slot);
        byte[] json = TextOf(slot).TrimEnd((byte)0).ToArray();
        try
        {
            return id > 0 && IdOf(slot) == id
                && JsonSerializer.Deserialize(json, FaultJson.Default.FaultSpec) is { } spec
                ? new SharedFault(this, slot, id, spec)
                : null;
        }
        catch (Exception error) when (error is JsonException or ArgumentException)
        {
            return null; // a fault of a later release must not stop the node
        }
    }

    /// <summary>A fault in its slot.</summary>
    internal sealed class SharedFault(FaultFile file, int slot, int id, FaultSpec spec) : Fault(spec.ToRule())
    {
        public int Id => id;

        public override long Hits => Volatile.Read(ref file.StateOf(slot)) is var state && IsOwn(state)
            ? (uint)state
            : 0;

        public override bool IsHealed => file.IdOf(slot) != id;

        public FaultData Data => new(id, spec, Hits);

        public override bool TryHit() =>
            Change(state => (uint)state < Math.Min(Rule.Times, uint.MaxValue) ? state + 1 : null) is not null;

        /// <summary>Ends the fault. Returns it with its last count, or null if it had ended.</summary>
        public FaultData? Heal()
        {
            long? last = Change(static _ => Free);
            Interlocked.Increment(ref file.Changes);
            return last is { } state ? new FaultData(id, spec, (uint)state) : null;
        }

        private bool IsOwn(long state) => state >> 32 == id;

        /// <summary>Returns the state that it has replaced, or null.</summary>
        private long? Change(Func<long, long?> next)
        {
            while (Volatile.Read(ref file.StateOf(slot)) is var state && IsOwn(state) && next(state) is { } changed)
            {
                if (Interlocked.CompareExchange(ref file.StateOf(slot), changed, state) == state)
                {
                    return state;
                }
            }

            return null;
        }
    }

    private sealed record Snapshot(long Changes, SharedFault[] Faults);
}
