using System.Diagnostics;

namespace KRaftSharp.Platforms;

/// <summary>The log of a step. A wait has no timeout of its own, because emulators differ too much in speed.</summary>
internal static class Progress
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);
    private static readonly Stopwatch Clock = Stopwatch.StartNew();

    public static void Say(string text) => Console.WriteLine($"{Clock.Elapsed.TotalSeconds,6:F1} s  {text}");

    public static async Task WaitAsync(string subject, Func<Task<bool>> isDone)
    {
        Say($"waiting for {subject}");
        while (!await isDone())
        {
            await Task.Delay(PollInterval);
        }
    }
}
