namespace KRaftSharp.Client.Network;

/// <summary>Opens channels to brokers: sockets in production, the simulated network in tests.</summary>
internal interface IConnector
{
    /// <summary>Creates a channel. It connects at the first request and reconnects after a failure.</summary>
    IBrokerChannel Open(BrokerAddress address);
}
