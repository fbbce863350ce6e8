namespace KRaftSharp.Protocol;

/// <summary>The kinds of HTTP servers that give some statuses a meaning of their own.</summary>
public enum HttpService
{
    /// <summary>A server without such statuses, as a schema registry is.</summary>
    Plain,

    /// <summary>S3, Azure Blob Storage, or a server with their API.</summary>
    Store,

    /// <summary>The service that gives tokens or keys to the identity of a machine or a pod.</summary>
    CloudTokens,

    /// <summary>An OAuth provider, or an application's own source of tokens.</summary>
    OAuth,
}
