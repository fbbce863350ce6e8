using System.Globalization;
using System.Net;
using System.Net.Security;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Security;
using KRaftSharp.Protocol.Security;

namespace KRaftSharp.Cli;

/// <summary>Applies the credentials and timeout of a client config to the HTTP endpoints of a cluster.</summary>
internal static class HttpLogin
{
    public static TimeSpan TimeoutOf(ClientConfig config) =>
        TimeSpan.FromMilliseconds(int.Parse(config[ClientConfig.TimeoutKey]!, CultureInfo.InvariantCulture));

    /// <summary>Returns the SASL user and password, unless a URL would expose them.</summary>
    public static NetworkCredential? CredentialsFor(ClientConfig config, params string[] urls) =>
        config.Build(AdminOptions.FromProperties).Sasl is { UserName.Length: > 0 } sasl && urls.All(IsPrivate)
            ? new(sasl.UserName, sasl.Password)
            : null;

    /// <summary>True when the Kafka password may be sent to a URL: not in clear text over a network.</summary>
    private static bool IsPrivate(string text) =>
        Uri.TryCreate(text, UriKind.Absolute, out Uri? url) && url.UserInfo.Length == 0
        && (url.Scheme == "https" || (url.Scheme == "http" && url.IsLoopback));

    public static SslClientAuthenticationOptions TlsOf(ClientConfig config)
    {
        config["security.protocol"] = "SSL";
        TlsOptions tls = config.Build(AdminOptions.FromProperties).Tls;
        return HttpsClients.OptionsOf(tls.Keys, tls.TrustedCertificates);
    }
}
