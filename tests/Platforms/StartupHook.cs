/// <summary>Runs in the tool's process on Windows, and causes the full garbage collections that a node otherwise has
/// only after a long time. .NET requires this name, without a namespace.</summary>
internal static class StartupHook
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    public static void Initialize() => _ = CollectAsync();

    private static async Task CollectAsync()
    {
        using PeriodicTimer timer = new(Interval);
        while (await timer.WaitForNextTickAsync())
        {
            GC.Collect();
        }
    }
}
