using KRaftSharp.Log.Conditions;
using KRaftSharp.Quorum.Configs;

namespace KRaftSharp.Broker.Security.Tls;

/// <summary>Reports the certificates in use that have expired, or will within the warning time.</summary>
internal sealed class CertificateExpiry(long warningMs, TimeProvider time, ConditionBoard conditions)
{
    private const string Remedy = "Replace its keystore; no restart is needed.";

    private static readonly ConditionKind Expiring = new(
        "certificate-expiring", "A certificate in use expires soon",
        $"{Remedy} For short-lived certificates, lower {OwnConfigs.CertificateWarning}.")
    {
        PatienceMs = 0,
    };

    private static readonly ConditionKind Expired = new(
        "certificate-expired", "A certificate in use has expired, so clients cannot connect", Remedy)
    {
        IsRed = true,
        PatienceMs = 0,
    };

    public void Check(string listener, TlsStores stores)
    {
        DateTime end = stores.FirstToExpire?.NotAfter.ToUniversalTime() ?? DateTime.MaxValue;
        double leftMs = (end - time.GetUtcNow().UtcDateTime).TotalMilliseconds;
        bool isNear = stores.FirstToExpire is not null && leftMs > 0 && leftMs < warningMs;
        conditions.Report(Expiring, listener, isNear ? CauseOf("expires") : null);
        conditions.Report(Expired, listener, leftMs <= 0 ? CauseOf("has expired") : null);

        ConditionCause CauseOf(string verb) =>
            new($"The certificate {stores.FirstToExpire!.Subject} of listener {listener} {verb} at {end:u}");
    }
}
