using System.Runtime.CompilerServices;

namespace KRaftSharp.Testing;

/// <summary>Waits for a condition in a test by polling it on the system clock.</summary>
public static class Wait
{
    internal static readonly TimeSpan MaxPollInterval = TimeSpan.FromMilliseconds(20);

    /// <summary>The timeout of a wait: 60 s, which is enough even on a busy machine.</summary>
    public static TimeSpan Timeout { get; } = TimeSpan.FromSeconds(60);

    /// <summary>Waits until the condition is true.</summary>
    /// <param name="seen">Describes the actual state, for the timeout message.</param>
    /// <param name="wanted">The text of the condition, supplied by the compiler.</param>
    /// <exception cref="TimeoutException">The condition was not met within <see cref="Timeout"/>.</exception>
    public static async Task UntilAsync(
        Func<Task<bool>> condition,
        Func<string>? seen = null,
        [CallerArgumentExpression(nameof(condition))] string wanted = "")
    {
        using CancellationTokenSource limit = new(Timeout);
        try
        {
            await PollAsync(condition, limit.Token);
        }
        catch (OperationCanceledException over) when (over.CancellationToken == limit.Token)
        {
            string instead = seen is null ? "" : $"; actual: {seen()}";
            throw new TimeoutException($"timed out after {Timeout.TotalSeconds} s waiting for {wanted}{instead}");
        }
    }

    /// <inheritdoc cref="UntilAsync(Func{Task{bool}}, Func{string}?, string)"/>
    public static Task UntilAsync(
        Func<bool> condition,
        Func<string>? seen = null,
        [CallerArgumentExpression(nameof(condition))] string wanted = "") =>
        UntilAsync(() => Task.FromResult(condition()), seen, wanted);

    internal static async Task PollAsync(Func<Task<bool>> condition, CancellationToken limit)
    {
        TimeSpan pause = TimeSpan.FromMilliseconds(1);
        while (!await condition())
        {
            await Task.Delay(pause, limit);
            pause = pause * 2 < MaxPollInterval ? pause * 2 : MaxPollInterval;
        }
    }
}
