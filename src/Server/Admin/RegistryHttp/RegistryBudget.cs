using KRaftSharp.Registry.Api;
using KRaftSharp.Server.Admin.Budget;

namespace KRaftSharp.Server.Admin.RegistryHttp;

/// <summary>Lets the schema registry, which knows nothing of HTTP, use the <see cref="HttpBudget"/> of one request. Its
/// work runs in that budget's turns, and its results are leased from that budget's memory.</summary>
internal sealed class RegistryBudget(RequestBudget request) : IRequestBudget, IDisposable
{
    private readonly MemoryLease _results = request.NewLease();

    public CancellationToken Cancellation => request.Aborted;

    public long MaxWorkBytes => request.Node.MaxWorkBytes;

    public Task<T> RunAsync<T>(Func<T> work, bool isLong) =>
        isLong ? request.RunLongAsync(work) : request.RunAsync(work);

    public void Spend(long steps) => TurnMeter.Spend(steps * RequestWork.BytesPerStep);

    public void Keep(long bytes) => _results.Resize(bytes);

    public void Dispose() => _results.Dispose();
}
