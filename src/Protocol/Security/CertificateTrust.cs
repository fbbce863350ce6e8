using System.Security.Cryptography.X509Certificates;

namespace KRaftSharp.Protocol.Security;

/// <summary>Validates certificates as Java does: without downloads or revocation, and with any certificate of the
/// trust store as an anchor. A null trust store stands for the authorities of the system.</summary>
public static class CertificateTrust
{
    private const X509ChainStatusFlags NoRoot = X509ChainStatusFlags.UntrustedRoot | X509ChainStatusFlags.PartialChain;

    public static X509ChainPolicy PolicyOf(X509Certificate2Collection? trusted)
    {
        X509ChainPolicy policy = new()
        {
            TrustMode = trusted is null ? X509ChainTrustMode.System : X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
            DisableCertificateDownloads = true,
        };
        policy.CustomTrustStore.AddRange(trusted ?? []);
        return policy;
    }

    /// <summary>Returns the reason why a certificate is rejected, or null.</summary>
    /// <param name="usage">One of <see cref="CertificateUsage"/>. Null accepts any.</param>
    public static string? Check(
        X509Certificate2 certificate, X509Certificate2Collection intermediates, X509Certificate2Collection? trusted,
        string? usage)
    {
        using X509Chain chain = new() { ChainPolicy = PolicyOf(trusted) };
        chain.ChainPolicy.ExtraStore.AddRange(intermediates);
        chain.Build(certificate);
        return Check(certificate, chain, trusted, usage);
    }

    /// <summary>Returns the reason why the certificate of a handshake is rejected, or null.</summary>
    /// <param name="chain">The chain that the handshake has built for this trust store.</param>
    /// <param name="usage">One of <see cref="CertificateUsage"/>. Null accepts any.</param>
    public static string? Check(
        X509Certificate2 certificate, X509Chain chain, X509Certificate2Collection? trusted, string? usage)
    {
        if (usage is not null && CertificateUsage.Check(certificate, usage) is { } misuse)
        {
            return misuse;
        }

        X509ChainStatusFlags errors =
            chain.ChainStatus.Aggregate(X509ChainStatusFlags.NoError, static (all, one) => all | one.Status);
        if (chain.ChainElements.Count > 0 && errors == X509ChainStatusFlags.NoError)
        {
            return null;
        }

        if (trusted is null)
        {
            return Describe(certificate, chain, errors);
        }

        // Compare the raw bytes. X509Certificate.Equals compares only the issuer and the serial number, which can be
        // forged.
        bool endsAtAnchor = (errors & ~NoRoot) == 0 && chain.ChainElements.Any(element =>
            trusted.Any(one => one.RawDataMemory.Span.SequenceEqual(element.Certificate.RawDataMemory.Span)));

        // The system's library tries only one chain, which it chooses by names. It also counts errors of the trusted
        // certificate and of those above it, which Java ignores. So search all paths before rejecting.
        return endsAtAnchor ? null : CertificatePaths.Check(certificate, chain.ChainPolicy.ExtraStore, trusted);
    }

    private static string Describe(X509Certificate2 certificate, X509Chain chain, X509ChainStatusFlags errors)
    {
        if ((errors & NoRoot) != 0)
        {
            return $"the certificate of {certificate.Owner()} is not from a CA of the system; add its issuer "
                + $"{certificate.Issuer} to a truststore";
        }

        X509Certificate2 faulty =
            chain.ChainElements.LastOrDefault(one => one.ChainElementStatus.Length > 0)?.Certificate ?? certificate;
        return CertificateUsage.CheckDates(faulty) ?? $"the certificate of {faulty.Owner()} is invalid ({errors})";
    }
}
