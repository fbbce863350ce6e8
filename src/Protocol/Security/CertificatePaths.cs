using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace KRaftSharp.Protocol.Security;

/// <summary>Searches all paths from a trust store to a certificate by their signatures, with Java's rules: the dates of
/// an anchor and the extended usages of an authority do not count.</summary>
/// <remarks>The search starts at the anchors, which are the certificates of the trust store. So it never verifies a
/// signature with a key that only the peer vouches for. It rejects a path with anything that it cannot check, such as
/// name constraints. Such a path is accepted only if the system's TLS library accepts it (see
/// <c>CertificateTrust</c>).</remarks>
internal static class CertificatePaths
{
    // Java's limit for the certificates in a handshake.
    private const int MaxIntermediates = 10;

    private const string NameConstraints = "2.5.29.30";
    private const string PolicyConstraints = "2.5.29.36";

    // Key usage, alternative names, basic constraints, policies and extended key usage.
    private static readonly string?[] KnownExtensions =
        ["2.5.29.15", "2.5.29.17", "2.5.29.19", "2.5.29.32", "2.5.29.37"];

    /// <summary>Returns the reason why no path is valid, or null.</summary>
    public static string? Check(
        X509Certificate2 certificate, X509Certificate2Collection intermediates, X509Certificate2Collection trusted)
    {
        try
        {
            return trusted.Any(anchor => IsSame(anchor, certificate))
                ? null
                : Search(certificate, [.. intermediates.Take(MaxIntermediates)], trusted);
        }
        catch (Exception error) when (error is CryptographicException or AsnContentException)
        {
            return $"a certificate in the chain of {certificate.Subject} is malformed";
        }
    }

    private static string? Search(X509Certificate2 leaf, X509Certificate2[] sent, X509Certificate2Collection trusted)
    {
        Queue<Authority> reached = new(
            from anchor in trusted
            where sent.Append(leaf).Any(one => Names(one, anchor))
            select new Authority(anchor, RoomOf(anchor, MaxIntermediates), CheckAnchor(anchor)));
        HashSet<(int Index, int Room, bool IsValid)> seen = [];
        string? firstError = null;
        while (reached.TryDequeue(out Authority? issuer))
        {
            if (HasSigned(issuer.Certificate, leaf))
            {
                if ((issuer.Error ?? CheckIssued(leaf)) is not { } error)
                {
                    return null;
                }

                firstError ??= error;
            }

            foreach ((int index, X509Certificate2 next) in sent.Index())
            {
                if (!IsSame(next, issuer.Certificate) && HasSigned(issuer.Certificate, next)
                    && Below(issuer, next) is var below && seen.Add((index, below.Room, below.Error is null)))
                {
                    reached.Enqueue(below);
                }
            }
        }

        return firstError ?? DescribeMissingIssuer(leaf, sent, trusted);
    }

    private static Authority Below(Authority issuer, X509Certificate2 next)
    {
        // RFC 5280, 6.1.4: a change of an authority's key does not count for the length of a path.
        int room = Math.Max(-1, Names(next, next) ? issuer.Room : issuer.Room - 1);
        string? tooLong = room < 0
            ? $"the path length of {issuer.Certificate.Subject} does not allow the CA {next.Subject} below it; "
                + "add that CA to the truststore"
            : null;
        return new Authority(
            next, RoomOf(next, room), issuer.Error ?? CheckAuthority(next) ?? CheckIssued(next) ?? tooLong);
    }

    private static int RoomOf(X509Certificate2 authority, int max) =>
        ConstraintsOf(authority) is { HasPathLengthConstraint: true } own
            ? Math.Clamp(own.PathLengthConstraint, -1, max)
            : max;

    // Version 1 has no extensions, so an old root cannot say that it is an authority.
    private static string? CheckAnchor(X509Certificate2 anchor) =>
        anchor.Version == 1 && Names(anchor, anchor) ? null : CheckAuthority(anchor);

    private static string? CheckAuthority(X509Certificate2 issuer)
    {
        if (ConstraintsOf(issuer) is not { CertificateAuthority: true } || issuer.Extensions
            .OfType<X509KeyUsageExtension>().Any(one => !one.KeyUsages.HasFlag(X509KeyUsageFlags.KeyCertSign)))
        {
            return $"the certificate of {issuer.Owner()} has signed another, but is not a CA; issue it with "
                + "CA:TRUE and keyCertSign";
        }

        return issuer.Extensions.Any(one => one.Oid?.Value is NameConstraints or PolicyConstraints)
            ? $"the CA {issuer.Subject} has name or policy constraints, and the system's TLS library rejects "
                + "the chain; check the names, dates and usages of each certificate with openssl verify"
            : null;
    }

    private static string? CheckIssued(X509Certificate2 certificate) =>
        certificate.Extensions.FirstOrDefault(one => one.Critical && !KnownExtensions.Contains(one.Oid?.Value))
            is { } unknown
            ? $"the certificate of {certificate.Owner()} has the unknown critical extension {unknown.Oid?.Value}"
            : CertificateUsage.CheckDates(certificate);

    private static string DescribeMissingIssuer(
        X509Certificate2 leaf, X509Certificate2[] sent, X509Certificate2Collection trusted)
    {
        string issuer = sent.Prepend(leaf).FirstOrDefault(one => trusted.Any(anchor => Names(one, anchor)))?.Issuer
            ?? "";
        return issuer.Length > 0
            ? $"the certificate of {leaf.Owner()} is not trusted: the truststore has {issuer}, but the signatures do "
                + "not lead to its key; add the CA of that name that has signed the chain"
            : $"the certificate of {leaf.Owner()} is not trusted; add its issuer {leaf.Issuer} to the truststore";
    }

    private static X509BasicConstraintsExtension? ConstraintsOf(X509Certificate2 certificate) =>
        certificate.Extensions.OfType<X509BasicConstraintsExtension>().FirstOrDefault();

    private static bool HasSigned(X509Certificate2 issuer, X509Certificate2 certificate) =>
        Names(certificate, issuer) && CertificateSignatures.IsSignedBy(certificate, issuer);

    private static bool Names(X509Certificate2 certificate, X509Certificate2 issuer) =>
        certificate.Issuer.Equals(issuer.Subject, StringComparison.OrdinalIgnoreCase);

    // Java knows a trusted certificate by its name and key, so a renewal with the same key stays trusted.
    private static bool IsSame(X509Certificate2 one, X509Certificate2 other) =>
        one.SubjectName.RawData.AsSpan().SequenceEqual(other.SubjectName.RawData)
        && one.PublicKey.ExportSubjectPublicKeyInfo().AsSpan()
            .SequenceEqual(other.PublicKey.ExportSubjectPublicKeyInfo());

    /// <param name="Room">The number of further authorities that the path may have below this one.</param>
    /// <param name="Error">The first error on the path from the anchor to this authority, or null.</param>
    private sealed record Authority(X509Certificate2 Certificate, int Room, string? Error);
}
