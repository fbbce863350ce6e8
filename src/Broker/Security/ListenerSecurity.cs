using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using KRaftSharp.Broker.Config;
using KRaftSharp.Broker.Network;
using KRaftSharp.Broker.Network.Logins;
using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Broker.Security.Authentication;
using KRaftSharp.Broker.Security.Tls;
using KRaftSharp.Protocol.Security;
using KRaftSharp.Quorum.Configs;

namespace KRaftSharp.Broker.Security;

/// <summary>The TLS and SASL with which one listener of this node accepts connections. <see cref="NodeSecurity"/>
/// creates it from the config.</summary>
internal sealed class ListenerSecurity(ListenerConfig config, ListenerTls? tls, List<EnabledMechanism>? mechanisms)
    : IListenerSecurity
{
    public ListenerProtocol Protocol { get; } = (ListenerProtocol)config.Node.ProtocolNumberOf(config.Name);

    public LoginLimits Limits { get; } = new(
        (int)config.GetLong("sasl.server.max.receive.size"),
        config.Node.GetInt("connection.failed.authentication.delay.ms"),
        config.Node.GetInt(OwnConfigs.AuthenticationTimeout),
        config.Node.GetInt(OwnConfigs.AuthenticationMaxPending));

    public bool AcceptsUnsignedTokens => mechanisms?.Exists(one => one.AcceptsUnsignedTokens) == true;

    public async Task AcceptTlsAsync(SslStream stream, ConnectionContext connection)
    {
        await tls!.AcceptAsync(stream);
        if (mechanisms is null && stream.RemoteCertificate is X509Certificate2 certificate)
        {
            connection.Principal = tls.PrincipalOf(certificate) ?? throw new AuthenticationException(
                $"no rule of ssl.principal.mapping.rules maps {DistinguishedNames.Format(certificate.SubjectName)}");
        }
    }

    public ISaslSession? NewSession(
        ConnectionContext connection, RequestProcessor processor, AuthenticationCounts counts) =>
        mechanisms is null ? null : new SaslSession(mechanisms, connection, processor, counts);
}
