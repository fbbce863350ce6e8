using KRaftSharp.Registry.Api;
using KRaftSharp.Server.Admin.Budget;

namespace KRaftSharp.Server.Admin.RegistryHttp;

/// <summary>Gives the registry's work for one request its turns and its memory.</summary>
internal sealed class RegistryBudget(RequestBudget request) : IRequestBudget, IDisposable
{
    private readonly MemoryLease _results = request.NewLease();

    public CancellationToken Cancellation => request.Aborted;

    public long MaxWorkBytes => request.Node.MaxWorkBytes;

    public Task<T> RunAsync<T>(Func<T> work, bool isLong) => isLong
        ? request.Node.LongTurns.RunAsync(request.LongKey, () => RunLong(work), request.Aborted)
        : request.RunAsync(work);

    public void Spend(long steps) => TurnMeter.Spend(steps * RequestWork.BytesPerStep);

    public void Keep(long bytes) => _results.Resize(bytes);

    public void Dispose() => _results.Dispose();

    // The requests before this one may have used up the caller's share while it waited.
    private T RunLong<T>(Func<T> work)
    {
        request.Node.LongTurns.Admit(request.LongKey);
        return work();
    }
}
