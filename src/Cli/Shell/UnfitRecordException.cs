namespace KRaftSharp.Cli;

/// <summary>A record that its topic would refuse. It is reported like any wrong input, but has the exit code of a
/// broker's refusal, so that a script sees one code whoever finds the fault.</summary>
internal sealed class UnfitRecordException(FormatException cause) : FormatException(cause.Message, cause);
