using System.Runtime.InteropServices;
using KRaftSharp.Cli.Output;
using KRaftSharp.Server.Hosting;

namespace KRaftSharp.Cli;

/// <summary>Lets a command end in order when its terminal closes or its SSH connection breaks.</summary>
/// <remarks>The command line parser cancels a command only for SIGINT and SIGTERM. SIGHUP would end the process at
/// once, and a group would keep a commit of the records that are still in the pipe of <c>consume</c>.</remarks>
internal static class HangUp
{
    /// <summary>Answers SIGHUP with SIGTERM. Under <c>nohup</c>, the signal stays ignored.</summary>
    /// <returns>Null on Windows, which ends the process of a closed window in any case.</returns>
    public static PosixSignalRegistration? ActAsTerminate(ToolConfiguration invocation)
    {
        // Each write to a closed terminal would fail.
        TextWriter errorAfterwards = Console.IsErrorRedirected ? invocation.Error : TextWriter.Null;
        return OperatingSystem.IsWindows() ? null : PosixSignalRegistration.Create(PosixSignal.SIGHUP, signal =>
        {
            invocation.Error = errorAfterwards;
            signal.Cancel = StopRequest.TrySend(Environment.ProcessId);
        });
    }
}
