using System.Collections.Concurrent;

namespace KRaftSharp.Protocol.Scheduling;

/// <summary>Runs callbacks one at a time in posting order, without its own thread or a lock. A thread that posts to an
/// idle strand runs it; a post to a busy strand is queued. State owned by a strand needs no lock.</summary>
/// <remarks>
/// Thread-safe and not reentrant: a post from a callback runs after that callback returns. On one thread the order is
/// deterministic, which the simulator relies on. Exceptions go to <see cref="OnFatalError"/> if set; otherwise they
/// propagate to the thread that runs the strand.
/// </remarks>
public sealed class Strand
{
    /// <summary>The number of other requests that a strand may complete on its own thread when there are spare cores.
    /// Two cover a single record: it wakes two followers, and then its producer and one consumer.</summary>
    public const int InlineCompletions = 2;

    private const int InlineCallbacks = 16;

    // Created on first contention: a node has several strands per partition, and most are never contended.
    private ConcurrentQueue<WorkItem>? _queue;
    private int _pending;
    private int _pendingSlow;
    private int _started;
    private int _completions;

    /// <summary>True if other work waits for the current thread, so that it must not block in a flush to disk. That is
    /// the case on a socket thread, and in every callback of a strand, unless <c>MayFlush</c> or <c>PostFlushing</c>
    /// allows the flush. The simulated disk enforces this.</summary>
    [field: ThreadStatic]
    public static bool IsThreadShared { get; set; }

    /// <summary>Receives unhandled exceptions of callbacks. The strand then continues with the next callback.</summary>
    public Action<Exception>? OnFatalError { get; init; }

    /// <summary>Starts an idle strand on another thread, so that long work does not delay the poster. If null, the
    /// posting thread runs it.</summary>
    public Action<Action>? Dispatcher { get; init; }

    /// <summary>Moves the strand from a shared thread (see <c>IsThreadShared</c>) to another thread before a slow
    /// callback runs. Null where there is only one thread.</summary>
    public Action<Action>? Offload { get; init; }

    /// <summary>Moves the strand to another thread after a shared thread has run 16 queued callbacks in a row.
    /// Otherwise other posters could keep the shared thread from its own work for ever. Null where there are no spare
    /// cores.</summary>
    public Action<Action>? Spread { get; init; }

    /// <summary>True if all callbacks may flush. Such a strand needs a <see cref="Dispatcher"/>.</summary>
    public bool MayFlush { get; init; }

    /// <summary>True while some thread runs this strand's callbacks.</summary>
    public bool IsBusy => Volatile.Read(ref _pending) != 0;

    /// <summary>The number of the callback that is running, or null. It stays the same while a callback is blocked.
    /// </summary>
    public int? RunningCallback => IsBusy ? Volatile.Read(ref _started) : null;

    /// <summary>The strand whose callback began first on this thread. Callbacks nest when one posts to another idle
    /// strand.</summary>
    [field: ThreadStatic]
    private static Strand? Outermost { get; set; }

    /// <summary>Counts a request that the current thread is about to complete. Returns false if another thread should
    /// do that, because this one runs a strand that has used up its <see cref="InlineCompletions"/> since it was last
    /// idle.</summary>
    public static bool TryCompleteInline()
    {
        if (Outermost is { _completions: >= InlineCompletions })
        {
            return false;
        }

        Outermost?._completions += 1;
        return true;
    }

    /// <summary>
    /// Runs <paramref name="callback"/> now if the strand is idle, else after everything posted before it; see
    /// <see cref="Dispatcher"/>.
    /// </summary>
    public void Post(Action callback) => Post(static (state, _) => ((Action)state!)(), callback, null);

    /// <summary>As <see cref="Post(Action)"/>, without a closure.</summary>
    public void Post(Action<object?, object?> callback, object? first, object? second)
    {
        if (Dispatcher is not null || !TryRun(callback, first, second))
        {
            Enqueue(new WorkItem(callback, first, second));
        }
    }

    /// <summary>Posts from a thread that has nothing else to do, and so needs no <see cref="Dispatcher"/>.</summary>
    public void PostAndRun(Action callback)
    {
        if (!TryRun(static (state, _) => ((Action)state!)(), callback, null))
        {
            Post(callback);
        }
    }

    /// <summary>Posts a slow callback whose flushes must end before the strand's next callback, such as a truncation.
    /// </summary>
    public void PostFlushing(Action callback) => PostSlow(() =>
    {
        IsThreadShared = false;
        callback();
    });

    /// <summary>Posts a callback that a shared thread never runs; see <see cref="Offload"/>.</summary>
    public void PostSlow(Action callback)
    {
        Interlocked.Increment(ref _pendingSlow);
        Enqueue(new WorkItem(
            static (strand, callback) =>
            {
                Interlocked.Decrement(ref ((Strand)strand!)._pendingSlow);
                ((Action)callback!)();
            },
            this,
            callback));
    }

    /// <summary>Runs <paramref name="callback"/> on the current thread if the strand is idle.</summary>
    public bool TryRun(Action<object?, object?> callback, object? first, object? second)
    {
        if (Interlocked.CompareExchange(ref _pending, 1, 0) != 0)
        {
            return false;
        }

        _completions = 0;
        Run(new WorkItem(callback, first, second));
        if (Interlocked.Decrement(ref _pending) != 0)
        {
            Drain();
        }

        return true;
    }

    /// <summary>Dequeues an item that <c>_pending</c> has counted already. The queue can still look empty for a moment:
    /// a poster that is still writing its slot hides the later slots while another poster closes the queue's full
    /// segment. So this spins until the item appears.</summary>
    private static WorkItem Take(ConcurrentQueue<WorkItem> queue)
    {
        SpinWait wait = default;
        WorkItem item;
        while (!queue.TryDequeue(out item))
        {
            wait.SpinOnce();
        }

        return item;
    }

    private void Enqueue(in WorkItem item)
    {
        Queue().Enqueue(item);
        if (Interlocked.Increment(ref _pending) != 1)
        {
            return;
        }

        _completions = 0;
        if (Dispatcher is { } dispatcher)
        {
            dispatcher(Drain);
        }
        else
        {
            Drain();
        }
    }

    private ConcurrentQueue<WorkItem> Queue() => Volatile.Read(ref _queue)
        ?? Interlocked.CompareExchange(ref _queue, new ConcurrentQueue<WorkItem>(), null) ?? _queue;

    /// <summary>Runs the pending callbacks. Only the thread that currently owns the strand may call this.</summary>
    private void Drain()
    {
        ConcurrentQueue<WorkItem> queue = Queue();
        int pending = Volatile.Read(ref _pending);
        long ran = 0;
        while (pending != 0)
        {
            // Run only as many items as _pending has counted. A poster enqueues its item before it counts it, and may
            // then find the strand idle and run that item itself.
            for (int done = 0; done < pending; done++)
            {
                if (Successor(ran++) is { } offload && IsThreadShared)
                {
                    Interlocked.Add(ref _pending, -done);
                    offload(DrainAlone);
                    return;
                }

                Run(Take(queue));
            }

            pending = Interlocked.Add(ref _pending, -pending);
        }
    }

    /// <summary>Returns <c>Offload</c> or <c>Spread</c> if a shared thread must hand the strand to another thread
    /// before the next callback. Otherwise returns null.</summary>
    private Action<Action>? Successor(long ran)
    {
        if (Volatile.Read(ref _pendingSlow) > 0 && Offload is not null)
        {
            return Offload;
        }

        return ran >= InlineCallbacks ? Spread : null;
    }

    private void DrainAlone()
    {
        bool wasShared = IsThreadShared;
        IsThreadShared = false;
        Drain();
        IsThreadShared = wasShared;
    }

    private void Run(in WorkItem item)
    {
        bool wasShared = IsThreadShared;
        IsThreadShared = !MayFlush;
        Strand? outer = Outermost;
        Outermost = outer ?? this;
        _started++;
        try
        {
            item.Callback(item.First, item.Second);
        }
        catch (Exception error) when (OnFatalError is { } onFatalError)
        {
            onFatalError(error);
        }
        finally
        {
            IsThreadShared = wasShared;
            Outermost = outer;
        }
    }

    private readonly record struct WorkItem(Action<object?, object?> Callback, object? First, object? Second);
}
