using System.Collections.Concurrent;
using System.Net.Security;
using System.Security.Authentication;
using KRaftSharp.Protocol.Security;

namespace KRaftSharp.Broker.Security.Tls;

/// <summary>Tries a TLS handshake in memory, before a key is used for clients. The system's TLS library loads many keys
/// that it cannot serve with, for example with the configured cipher suites, and shows that only in a
/// handshake.</summary>
internal sealed class TrialHandshake(SslProtocols protocols, CipherSuitesPolicy? suites)
{
    /// <summary>Returns the reason why no client could connect to a server with this key, or null.</summary>
    public string? Check(TlsIdentity key, SslStreamCertificateContext context)
    {
        if (Run(context, suites) is not { } error)
        {
            return null;
        }

        if (suites is not null && Run(context, null) is null)
        {
            string kind = key.Certificate.PublicKey.Oid.FriendlyName == "RSA" ? "RSA" : "ECDSA";
            return $"no suite of ssl.cipher.suites works with the {kind} key of {key.Certificate.Subject}, and .NET "
                + $"serves no TLS_DHE suite; add TLS_ECDHE_{kind}_WITH_AES_256_GCM_SHA384 or a suite of TLSv1.3";
        }

        return key.FindWeakness()
            ?? $"the system's TLS library cannot serve the certificate of {key.Certificate.Owner()} with the enabled "
            + $"protocols ({error.GetBaseException().Message.TrimEnd('.')}); use an RSA key or one on the curve P-256";
    }

    // The client has a thread of its own, so that the trial does not depend on the caller's scheduler.
    private Exception? Run(SslStreamCertificateContext context, CipherSuitesPolicy? allowed)
    {
        using BlockingCollection<byte[]> toServer = [];
        using BlockingCollection<byte[]> toClient = [];
        Exception? clientError = null;
        Thread client = new(() => clientError = Try(toClient, toServer, stream => stream.AuthenticateAsClient(
            new SslClientAuthenticationOptions
            {
                TargetHost = "localhost",
                EnabledSslProtocols = protocols,
                CipherSuitesPolicy = allowed,
                AllowTlsResume = false,
                CertificateChainPolicy = CertificateTrust.PolicyOf([]),
                RemoteCertificateValidationCallback = static (_, certificate, _, _) => certificate is not null,
            })));
        client.Start();
        Exception? serverError = Try(toServer, toClient, stream => stream.AuthenticateAsServer(
            new SslServerAuthenticationOptions
            {
                ServerCertificateContext = context,
                EnabledSslProtocols = protocols,
                CipherSuitesPolicy = allowed,
                AllowTlsResume = false,
            }));
        client.Join();
        return serverError ?? clientError;
    }

    private static Exception? Try(
        BlockingCollection<byte[]> incoming, BlockingCollection<byte[]> outgoing, Action<SslStream> handshake)
    {
        try
        {
            using SslStream stream = new(new QueueStream(incoming, outgoing));
            handshake(stream);
            return null;
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            return error;
        }
        finally
        {
            outgoing.CompleteAdding();
        }
    }

    /// <summary>One end of a connection in memory. The base class only supplies the members that stay unused.</summary>
    private sealed class QueueStream(BlockingCollection<byte[]> incoming, BlockingCollection<byte[]> outgoing)
        : MemoryStream
    {
        private ReadOnlyMemory<byte> _unread;

        public override int Read(byte[] buffer, int offset, int count)
        {
            while (_unread.IsEmpty && incoming.TryTake(out byte[]? next, Timeout.Infinite))
            {
                _unread = next;
            }

            int taken = Math.Min(count, _unread.Length);
            _unread[..taken].CopyTo(buffer.AsMemory(offset));
            _unread = _unread[taken..];
            return taken;
        }

        public override void Write(byte[] buffer, int offset, int count) =>
            outgoing.Add(buffer.AsSpan(offset, count).ToArray());
    }
}
