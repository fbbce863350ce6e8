namespace KRaftSharp.Tests;

/// <summary>A real database server on loopback, with its data in a temporary folder.</summary>
internal interface IDatabaseServer : IAsyncDisposable
{
    string ConnectionString(string database);

    Task StartAsync();

    /// <summary>Ends the server as a crash would. Its next start recovers from its log.</summary>
    Task KillAsync();

    /// <summary>Runs a statement in which names have double quotes, and returns one line for each row.</summary>
    Task<string> QueryAsync(string sql, string database);
}
