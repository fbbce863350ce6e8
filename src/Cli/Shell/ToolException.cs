using KRaftSharp.Operations;
using KRaftSharp.Protocol;

namespace KRaftSharp.Cli;

/// <summary>A command failure with a hint for the user.</summary>
internal sealed class ToolException(
    string message, string hint, ErrorCode error = ErrorCode.None, Exception? cause = null)
    : Exception(message, cause)
{
    public string Hint => hint;

    public ErrorCode Error => error;

    public static ToolException Of(RefusalException refusal) => new(refusal.Message, refusal.Remedy, refusal.Error);
}
