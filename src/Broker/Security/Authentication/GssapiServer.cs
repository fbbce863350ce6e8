using System.Net.Security;
using System.Text;
using KRaftSharp.Broker.Security.Principals;
using KRaftSharp.Protocol.Security;

namespace KRaftSharp.Broker.Security.Authentication;

/// <summary>SASL/GSSAPI (RFC 4752) with the key table of the process.</summary>
internal sealed class GssapiServer(NameRules rules) : ISaslServer, IDisposable
{
    private readonly NegotiateAuthentication _context =
        new(new NegotiateAuthenticationServerOptions { Package = Kerberos.Package });

    private bool _hasOfferedLayers;

    public ValueTask<SaslResult> EvaluateAsync(ReadOnlyMemory<byte> token) =>
        new(_hasOfferedLayers ? Complete(Kerberos.Unwrap(_context, token.Span)) : Establish(token.Span));

    public void Dispose() => _context.Dispose();

    private SaslResult Establish(ReadOnlySpan<byte> token)
    {
        if (!_context.IsAuthenticated && token.IsEmpty)
        {
            throw new SaslException("the message is empty"); // the library would start SPNEGO
        }

        byte[] next = _context.IsAuthenticated ? [] : Kerberos.Step(_context, token);
        _hasOfferedLayers = _context.IsAuthenticated && next.Length == 0;
        return new SaslResult(_hasOfferedLayers ? Kerberos.Wrap(_context, Kerberos.NoSecurityLayer) : next);
    }

    private SaslResult Complete(byte[] choice)
    {
        if (choice is not [1, _, _, _, .. var idBytes] || _context.Package != Kerberos.Package)
        {
            throw new SaslException("the client chose a security layer, or a mechanism other than Kerberos");
        }

        string name = _context.RemoteIdentity.Name ?? "";
        string user = rules.Map(name)
            ?? throw new SaslException($"no rule of sasl.kerberos.principal.to.local.rules maps {name}");
        string id = Encoding.UTF8.GetString(idBytes).TrimEnd('\0');
        return id.Length == 0 || id == name ? new SaslResult([], $"User:{user}") : SaslResult.OtherAuthorizationId;
    }
}
