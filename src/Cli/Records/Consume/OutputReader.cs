using System.Diagnostics;
using KRaftSharp.Cli.Output;

namespace KRaftSharp.Cli.Records.Consume;

/// <summary>The program that reads the printed records through a pipe.</summary>
/// <remarks>A pipe holds about 64 KiB, so a write succeeds although <c>head -3</c> will drop nearly all of it. A reader
/// that wants every record waits for the end of its input. So if the reader ends before this command does, the last
/// records count as not delivered.</remarks>
internal static class OutputReader
{
    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(2);

    /// <summary>The time that a reader gets to end after its last read.</summary>
    private static readonly TimeSpan TimeToEnd = TimeSpan.FromMilliseconds(300);

    /// <summary>Waits until the reader has emptied the pipe. A reader that is still there after the command's short
    /// timeout counts as slow, and keeps the records.</summary>
    /// <param name="mustStay">False if the reader may end once it has taken all bytes, as after the last record of
    /// <c>-n 3 | head -3</c>.</param>
    /// <exception cref="OutputClosedException">The reader has ended too early.</exception>
    public static async Task ConfirmAsync(ToolContext context, bool mustStay, CancellationToken cancellation)
    {
        ToolConfiguration output = context.Configuration;
        if (output.CountUnreadOutput is not { } unread)
        {
            return;
        }

        await WaitAsync(() => unread() == 0 || output.IsOutputClosed(), context.DetailTimeout, cancellation);
        await WaitAsync(output.IsOutputClosed, mustStay ? TimeToEnd : TimeSpan.Zero, cancellation);
        if (output.IsOutputClosed() && (mustStay || unread() > 0))
        {
            throw new OutputClosedException();
        }
    }

    /// <summary>Tells the user why a group has not moved on.</summary>
    public static void WarnOfEarlyEnd(ToolContext context) => context.Warn(
        "the reader of the output has ended early, so the group gets the last records again. To take a few records "
        + "from a group, use --max-messages (-n) in place of head");

    private static async Task WaitAsync(Func<bool> isDone, TimeSpan timeout, CancellationToken cancellation)
    {
        long start = Stopwatch.GetTimestamp();
        while (!isDone() && Stopwatch.GetElapsedTime(start) < timeout)
        {
            await Task.Delay(Step, cancellation);
        }
    }
}
