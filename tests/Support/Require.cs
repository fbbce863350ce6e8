using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace KRaftSharp.Tests;

/// <summary>Skips the current test if the machine lacks something. scripts/test.sh prints each reason once.</summary>
/// <remarks>A test names the limit that it meets, so that it runs on each system without that limit. The limits of the
/// product are those of docs/reference/limits.md.</remarks>
internal static class Require
{
    /// <summary>tests/Platforms sets this switch under qemu, whose libraries include no OpenSSL.</summary>
    public const string WithoutKeysSwitch = "KRaftSharp.Tests.WithoutKeys";

    private static readonly Lazy<bool> HasTls13 = new(() => Task.Run(SpeaksTls13Async).GetAwaiter().GetResult());

    /// <summary>The reason of <see cref="Keys"/> or null, for a fixture, which cannot skip.</summary>
    public static string? MissingKeys => Wine.IsRunning switch
    {
        true => "Wine 8 lacks the calls that .NET makes for RSA and ECDSA keys",
        false => AppContext.TryGetSwitch(WithoutKeysSwitch, out bool isOn) && isOn ? "needs OpenSSL" : null,
    };

    /// <param name="reasons">For each need, null if it is met, or else the reason to skip.</param>
    public static void All(params string?[] reasons)
    {
        if (Array.Find(reasons, reason => reason is not null) is { } missing)
        {
            Assert.Skip(missing);
        }
    }

    /// <param name="need">What only Linux has.</param>
    public static void Linux(string need) => Assert.SkipUnless(OperatingSystem.IsLinux(), $"only Linux has {need}");

    public static void Shell() => NotWindows("Windows has no sh");

    public static void Links()
    {
        NotWine("Wine 8 creates no symbolic links");
        Assert.SkipUnless(!OperatingSystem.IsWindows() || MayLink(), "symbolic links need a privilege on Windows");
    }

    public static void OpenFolders() => NotWindows("Windows cannot rename or delete a folder with open files");

    public static void CipherSuites() => NotWindows("a program cannot choose cipher suites on Windows");

    public static void NamedAuthorities() => NotWindows("a node on Windows does not name its authorities to a client");

    public static void KeyTabs() => Linux("Kerberos with keytabs and ticket files");

    /// <summary>Asks the system, because macOS lacks the protocol, and so do older versions of Windows.</summary>
    public static void Tls13()
    {
        Keys();
        Assert.SkipUnless(HasTls13.Value, "the system has no TLS 1.3");
    }

    /// <summary>Requires that two names in an existing folder may differ only in case.</summary>
    public static void DistinctCase(string folder) => Assert.SkipWhen(IgnoresCase(folder), "the disk ignores case");

    /// <summary>Requires RSA and ECDSA, on which certificates and signed tokens depend.</summary>
    public static void Keys() => All(MissingKeys);

    public static void Scram() => NotWine("Wine 8 lacks the call that .NET makes for PBKDF2, which SCRAM needs");

    public static bool IgnoresCase(string folder)
    {
        string name = $"case-{Guid.NewGuid():N}";
        using FileStream file = File.Create(Path.Combine(folder, name), 1, FileOptions.DeleteOnClose);
        return File.Exists(Path.Combine(folder, name.ToUpperInvariant()));
    }

    private static void NotWine(string reason) => Assert.SkipWhen(Wine.IsRunning, reason);

    private static void NotWindows(string reason) => Assert.SkipWhen(OperatingSystem.IsWindows(), reason);

    private static bool MayLink()
    {
        try
        {
            File.CreateSymbolicLink(Path.Combine(Path.GetTempPath(), $"link-{Guid.NewGuid():N}"), "target").Delete();
            return true;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    // Uses none of the product's code, so that a fault of the product cannot cause a skip.
    private static async Task<bool> SpeaksTls13Async()
    {
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using X509Certificate2 created = new CertificateRequest("CN=localhost", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
        using X509Certificate2 stored = X509CertificateLoader.LoadPkcs12(created.Export(X509ContentType.Pkcs12), null);
        using TcpListener port = new(IPAddress.Loopback, 0);
        port.Start();
        using TcpClient dialed = new(AddressFamily.InterNetwork);
        await dialed.ConnectAsync((IPEndPoint)port.LocalEndpoint);
        using TcpClient accepted = await port.AcceptTcpClientAsync();
        await using SslStream client = new(
            dialed.GetStream(), leaveInnerStreamOpen: false, (_, shown, _, _) => stored.Equals(shown));
        await using SslStream server = new(accepted.GetStream());
        await Task.WhenAll(client.AuthenticateAsClientAsync("localhost"), server.AuthenticateAsServerAsync(stored));
        return server.SslProtocol > SslProtocols.Tls12;
    }
}
