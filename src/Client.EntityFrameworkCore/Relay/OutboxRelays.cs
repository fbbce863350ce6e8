using KRaftSharp.Client.Configuration;
using KRaftSharp.Client.Hosting;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Hosting;

namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>The hosted service that runs the relays of all contexts with an outbox.</summary>
/// <remarks>A <see cref="BackgroundService"/> would not run at all if its host stops right after the start, as a short
/// job does. The job's events would stay unsent.</remarks>
internal sealed class OutboxRelays(IEnumerable<ContextOutbox> registered) : IHostedService, IHealthSource, IDisposable
{
    // As for other services, the last registration wins.
    private readonly ContextOutbox[] _outboxes = [.. registered.Reverse().DistinctBy(outbox => outbox.Contexts.Type)];
    private readonly CancellationTokenSource _stopping = new();
    private readonly CancellationTokenSource _ended = new();
    private Task _run = Task.CompletedTask;

    public IEnumerable<string> Problems => _outboxes.SelectMany(outbox => outbox.Problems);

    public ContextOutbox Only => _outboxes is [var only]
        ? only
        : throw new KafkaConfigException("Several contexts have an outbox. Choose one with AddTo(context, key, value)");

    public ContextOutbox Of(DbContext db) => Array.Find(_outboxes, outbox => outbox.Contexts.Type.IsInstanceOfType(db))
        ?? throw new KafkaConfigException($"No relay would send this event. Call AddKafkaOutbox<{db.GetType().Name}>");

    public Task StartAsync(CancellationToken cancellationToken)
    {
        _run = Task.Run(
            () => Task.WhenAll(_outboxes.Select(outbox => outbox.RunAsync(_stopping.Token, _ended.Token))),
            CancellationToken.None);
        return Task.CompletedTask;
    }

    public async Task StopAsync(CancellationToken cancellationToken)
    {
        await _stopping.CancelAsync();
        await _run.WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _ended.CancelAsync();
    }

    public void Dispose()
    {
        _ended.Cancel();
        _stopping.Cancel();
    }
}
