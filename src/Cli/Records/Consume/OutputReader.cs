using System.Diagnostics;
using KRaftSharp.Cli.Output;

namespace KRaftSharp.Cli.Records.Consume;

/// <summary>The program that reads the printed records through a pipe.</summary>
/// <remarks>A pipe holds about 64 KiB, so a write succeeds although <c>head -3</c> will drop nearly all of it. A reader
/// that wants every record waits for the end of its input. So if the reader ends before this command does, the last
/// records count as not delivered.</remarks>
internal static class OutputReader
{
    private const string AreRepeated = "the group gets the last records again";

    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(2);
    private static readonly TimeSpan Round = TimeSpan.FromSeconds(1);

    /// <summary>The time that a reader gets to end after its last read.</summary>
    private static readonly TimeSpan TimeToEnd = TimeSpan.FromMilliseconds(300);

    /// <summary>Waits until the reader has emptied the pipe, as a write to a full pipe does.</summary>
    /// <param name="mustStay">False if the reader may end once it has taken all bytes, as after the last record of
    /// <c>-n 3 | head -3</c>.</param>
    /// <param name="patience">The time for which the reader may take nothing.</param>
    /// <param name="keepRecords">Is called once in a second, so that the group leaves the records to this member.
    /// </param>
    /// <exception cref="OutputClosedException">The reader has ended too early.</exception>
    /// <exception cref="ToolException">The reader has taken nothing for too long.</exception>
    public static async Task ConfirmAsync(
        ToolContext context, bool mustStay, TimeSpan patience, Func<Task> keepRecords, CancellationToken cancellation)
    {
        ToolConfiguration output = context.Configuration;
        if (output.CountUnreadOutput is not { } unread)
        {
            return;
        }

        Stopwatch still = Stopwatch.StartNew();
        int before = unread();
        while (!await WaitAsync(() => unread() == 0 || output.IsOutputClosed(), Round, cancellation))
        {
            if (unread() < before)
            {
                before = unread();
                still.Restart();
            }

            if (still.Elapsed > patience)
            {
                throw new ToolException(
                    "the reader of the output has stopped reading, or another program fills its pipe, so "
                    + AreRepeated,
                    "read the output while the command runs, give the command a pipe of its own, or raise "
                    + "max.poll.interval.ms in --command-config");
            }

            await keepRecords();
        }

        await WaitAsync(output.IsOutputClosed, mustStay ? TimeToEnd : TimeSpan.Zero, CancellationToken.None);
        if (output.IsOutputClosed() && (mustStay || unread() > 0))
        {
            throw new OutputClosedException();
        }
    }

    /// <summary>Gives the reader a moment after a signal. Returns false if records stay in the pipe.</summary>
    public static async Task<bool> HasTakenAllAsync(ToolContext context) =>
        context.Configuration.CountUnreadOutput is not { } unread
        || await WaitAsync(() => unread() == 0, Round, CancellationToken.None);

    public static void WarnOfUnreadRecords(ToolContext context) =>
        context.Warn($"the reader of the output has not taken all of it, so {AreRepeated}");

    /// <summary>Tells the user why a group has not moved on.</summary>
    public static void WarnOfEarlyEnd(ToolContext context) => context.Warn(
        $"the reader of the output has ended early, so {AreRepeated}. To take a few records from a group, use "
        + "--max-messages (-n) in place of head");

    private static async Task<bool> WaitAsync(Func<bool> isDone, TimeSpan timeout, CancellationToken cancellation)
    {
        long start = Stopwatch.GetTimestamp();
        while (!isDone() && Stopwatch.GetElapsedTime(start) < timeout)
        {
            await Task.Delay(Step, cancellation);
        }

        return isDone();
    }
}
