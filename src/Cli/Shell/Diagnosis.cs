namespace KRaftSharp.Cli;

/// <summary>The cause of an error that its code does not tell, and the remedy.</summary>
internal sealed record Diagnosis(string Cause, string Hint);
