namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>Ends a <see cref="RelaySession"/> whose transaction waits for partitions that take no writes. Its producer
/// could abort only after their responses, so the relay begins again with a new one.</summary>
internal sealed class StalledTransactionException : Exception;
