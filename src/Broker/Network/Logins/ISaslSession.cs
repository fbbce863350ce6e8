namespace KRaftSharp.Broker.Network.Logins;

/// <summary>The SASL state of one connection. Used by its receive loop only.</summary>
internal interface ISaslSession : IDisposable
{
    /// <summary>True after a login, except during a re-authentication.</summary>
    bool IsOpen { get; }

    /// <summary>True if the frame is for <see cref="HandleAsync"/> and must not reach a request handler.</summary>
    bool Intercepts(ReadOnlyMemory<byte> frame);

    ValueTask<LoginStep> HandleAsync(ReadOnlyMemory<byte> frame);
}
