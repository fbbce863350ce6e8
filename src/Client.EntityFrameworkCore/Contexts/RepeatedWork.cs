using System.Diagnostics;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>A background loop that continues after every error. It logs the start and the end of a failure, and keeps
/// its cause for the health check.</summary>
/// <param name="name">Such as "the outbox of ShopDb".</param>
/// <param name="action">The words that follow "cannot".</param>
internal sealed class RepeatedWork(string name, string action, ILogger logger)
{
    private volatile string? _problem;

    public string? Problem => _problem;

    /// <summary>Repeats a step until the host stops, with a pause after each run.</summary>
    /// <param name="runsOnce">True to run the step even if the host has stopped before its first run.</param>
    public async Task RunAsync(
        Func<CancellationToken, Task> step, TimeSpan pause, CancellationToken stopping, bool runsOnce = false)
    {
        Activity.Current = null; // The trace that has started the host is not that of this work.
        for (; runsOnce || !stopping.IsCancellationRequested; runsOnce = false)
        {
            try
            {
                await step(stopping);
                Succeed();
            }
            catch (Exception error)
            {
                Fail(error, isLogged: !stopping.IsCancellationRequested);
            }

            await Task.Delay(pause, stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    public void Succeed()
    {
        if (_problem is not null)
        {
            _problem = null;
            DatabaseLogMessages.Recovered(logger, name, action);
        }
    }

    private void Fail(Exception error, bool isLogged)
    {
        if (isLogged && _problem is null)
        {
            DatabaseLogMessages.Failed(logger, name, action, error);
        }

        _problem = $"{name} cannot {action}: {error.GetBaseException().Message}";
    }
}
