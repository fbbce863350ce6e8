using System.Net.Security;

namespace KRaftSharp.Protocol.Security;

/// <summary>SASL/GSSAPI (RFC 4752) with the Kerberos credentials of the process.</summary>
public sealed class GssapiClient(string serviceName, string host) : ISaslClient, IDisposable
{
    private NegotiateAuthentication? _context;
    private bool _isComplete;

    public string Mechanism => MechanismNames.Gssapi;

    // Runs on the thread pool, because the Kerberos library blocks while it contacts the key distribution center.
    public ValueTask<byte[]> BeginAsync(CancellationToken cancellation) => new(Task.Run(
        () =>
        {
            _context = new NegotiateAuthentication(new NegotiateAuthenticationClientOptions
            {
                Package = Kerberos.Package,
                TargetName = $"{serviceName}/{host}",
                RequireMutualAuthentication = true,
                RequiredProtectionLevel = ProtectionLevel.Sign,
            });
            byte[] token = Kerberos.Step(_context, []);
            Kerberos.Identity.Keep();
            return token;
        },
        cancellation));

    public byte[]? Continue(ReadOnlySpan<byte> challenge)
    {
        if (_isComplete)
        {
            return null;
        }

        if (!_context!.IsAuthenticated)
        {
            return Kerberos.Step(_context, challenge);
        }

        _isComplete = true;
        return Kerberos.Unwrap(_context, challenge) is [var layers, _, _, _] && (layers & 1) != 0
            ? Kerberos.Wrap(_context, Kerberos.NoSecurityLayer)
            : throw new SaslException("the broker requires a GSSAPI security layer, which Kafka does not use");
    }

    public void Dispose() => _context?.Dispose();
}
