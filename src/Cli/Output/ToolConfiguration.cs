using System.CommandLine;

namespace KRaftSharp.Cli.Output;

/// <summary>The streams and the terminal of a command. Tests replace them.</summary>
internal sealed class ToolConfiguration : InvocationConfiguration
{
    private const int PipeWidth = 120;

    public Stream InputStream { get; init; } = Stream.Null;

    /// <summary>Opens the file behind <see cref="InputStream"/> without consuming it; null if there is none.</summary>
    public Func<Stream?> PeekAtInput { get; init; } = static () => null;

    /// <summary>The binary output. Text goes to <see cref="InvocationConfiguration.Output"/>.</summary>
    public Stream OutputStream { get; init; } = Stream.Null;

    public Func<bool> IsOutputClosed { get; init; } = static () => false;

    /// <summary>Counts the bytes of the output that its reader has not taken yet; null if the output is no pipe.
    /// </summary>
    public Func<int>? CountUnreadOutput { get; init; }

    public bool IsInputTerminal { get; init; }

    /// <summary>Reads a key from the terminal without echo.</summary>
    public Func<ConsoleKeyInfo> ReadKey { get; init; } =
        static () => throw new InvalidOperationException("no terminal");

    public bool IsOutputTerminal { get; init; }

    public bool IsErrorTerminal { get; init; }

    /// <summary>True if a person sees the output and can type: no stream is redirected.</summary>
    public bool CanAsk { get; init; }

    public bool HasColors { get; init; }

    /// <summary>The width of the terminal in columns.</summary>
    public int Width { get; init; } = PipeWidth;

    // A dumb terminal cannot redraw a line.
    private static bool IsDumb =>
        Environment.GetEnvironmentVariable("TERM") == "dumb" || !WindowsConsole.ShowsEscapeCodes;

    /// <summary>Returns the configuration of this process. <c>NO_COLOR</c> disables colours (no-color.org).</summary>
    public static ToolConfiguration OfProcess() => new()
    {
        InputStream = StandardInput.Open(),
        PeekAtInput = StandardInput.Peek,
        OutputStream = Console.OpenStandardOutput(),
        IsOutputClosed = StandardOutput.IsClosed,
        CountUnreadOutput = StandardOutput.MayBePipe ? StandardOutput.CountUnread : null,
        IsInputTerminal = !Console.IsInputRedirected,
        ReadKey = static () => Console.ReadKey(intercept: true),
        IsOutputTerminal = !Console.IsOutputRedirected,
        IsErrorTerminal = !Console.IsErrorRedirected && !IsDumb,
        CanAsk = !Console.IsInputRedirected && !Console.IsOutputRedirected && !Console.IsErrorRedirected,
        HasColors = !Console.IsOutputRedirected
            && string.IsNullOrEmpty(Environment.GetEnvironmentVariable("NO_COLOR"))
            && !IsDumb,
        Width = Console.IsOutputRedirected && Console.IsErrorRedirected ? PipeWidth : TerminalWidth(),
    };

    /// <summary>Writes to <see cref="OutputStream"/> and flushes it.</summary>
    /// <exception cref="OutputClosedException">The output has no reader any more.</exception>
    public void Write(ReadOnlySpan<byte> bytes)
    {
        RequireReader();
        OutputStream.Write(bytes);
        OutputStream.Flush();
    }

    /// <exception cref="OutputClosedException">The output has no reader any more.</exception>
    public void RequireReader()
    {
        if (IsOutputClosed())
        {
            throw new OutputClosedException();
        }
    }

    private static int TerminalWidth()
    {
        try
        {
            return Console.WindowWidth is > 20 and var width ? width : PipeWidth;
        }
        catch (IOException)
        {
            return PipeWidth;
        }
    }
}
