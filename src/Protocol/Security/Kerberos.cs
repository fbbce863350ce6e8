using System.Buffers;
using System.Net.Security;
using System.Runtime.InteropServices;

namespace KRaftSharp.Protocol.Security;

/// <summary>Access to the system's MIT Kerberos library. Its settings apply to the whole process.</summary>
public static partial class Kerberos
{
    public const string Package = "Kerberos";

    private const string GssLibrary = "libgssapi_krb5.so.2";
    private const string Library = "libkrb5.so.3";
    private const int KeyTabEntryBytes = 128; // at least the size of krb5_keytab_entry

    /// <summary>The identity of this process's clients.</summary>
    internal static KerberosIdentity Identity { get; } = new();

    /// <summary>The message of RFC 4752 that selects no security layer.</summary>
    public static ReadOnlySpan<byte> NoSecurityLayer => [1, 0, 0, 0];

    /// <summary>Makes clients get and renew their tickets with a key table.</summary>
    /// <param name="principal">Null for the first one in the table.</param>
    /// <exception cref="SecurityConfigException">The file, the principal or the library is missing, or the
    /// process has another identity.</exception>
    public static void UseClientKeyTab(string path, string? principal = null)
    {
        string cache = $"MEMORY:{path}:{principal}"; // leaves the user's ticket cache alone
        SelectPrincipal(Checked(path), principal, cache);
        Identity.ClaimKeyTab(Path.GetFullPath(path), principal);
        SetVariable("KRB5_CLIENT_KTNAME", Path.GetFullPath(path));
        SetVariable("KRB5CCNAME", cache);
    }

    /// <exception cref="SecurityConfigException">The file or the library is missing, or the process has another
    /// identity.</exception>
    public static void UseTicketCache(string path)
    {
        string cache = Checked(path);
        Identity.ClaimTicketCache(cache);
        SetVariable("KRB5CCNAME", cache);
    }

    /// <exception cref="SecurityConfigException">The file, the principal or the library is missing.</exception>
    public static void UseServerKeyTab(string path, string? principal)
    {
        SelectPrincipal(Checked(path), principal, cacheName: null);
        _ = RegisterAcceptor(Path.GetFullPath(path));
    }

    /// <summary>Checks a key table, a ticket cache or a krb5.conf, and leaves the settings of the process as they are.
    /// </summary>
    /// <param name="principal">A principal whose key the file must have, or null.</param>
    /// <exception cref="SecurityConfigException">The file, the principal or the library is missing.</exception>
    public static void CheckFile(string path, string? principal) =>
        SelectPrincipal(Checked(path), principal, cacheName: null);

    /// <exception cref="SecurityConfigException">The file or the library is missing.</exception>
    public static void UseConfigFile(string path) => SetVariable("KRB5_CONFIG", Checked(path));

    /// <summary>Returns default_realm of krb5.conf, or null.</summary>
    /// <exception cref="SecurityConfigException">The library is missing.</exception>
    public static string? DefaultRealm()
    {
        RequireLibrary();
        if (InitContext(out nint context) != 0)
        {
            return null;
        }

        string? realm = null;
        if (GetDefaultRealm(context, out nint text) == 0)
        {
            realm = Marshal.PtrToStringUTF8(text);
            FreeDefaultRealm(context, text);
        }

        FreeContext(context);
        return realm;
    }

    /// <summary>Runs one step of the context establishment.</summary>
    /// <exception cref="SaslException">The step failed.</exception>
    public static byte[] Step(NegotiateAuthentication context, ReadOnlySpan<byte> token)
    {
        byte[]? next = context.GetOutgoingBlob(token, out NegotiateAuthenticationStatusCode status);
        Check(status);
        return next ?? [];
    }

    public static byte[] Wrap(NegotiateAuthentication context, ReadOnlySpan<byte> message)
    {
        ArrayBufferWriter<byte> output = new();
        Check(context.Wrap(message, output, requestEncryption: false, out _));
        return output.WrittenSpan.ToArray();
    }

    public static byte[] Unwrap(NegotiateAuthentication context, ReadOnlySpan<byte> token)
    {
        ArrayBufferWriter<byte> output = new();
        Check(context.Unwrap(token, output, out _));
        return output.WrittenSpan.ToArray();
    }

    internal static string DescribeMissingLibrary(bool isLinux) => isLinux
        ? $"GSSAPI needs {GssLibrary}; install MIT Kerberos: the package libgssapi-krb5-2, or krb5-libs"
        : "a node's GSSAPI, and a client's keyTab, ticketCache and java.security.krb5.conf, work only on Linux; "
            + "without these options, a client uses the ticket of the user who is logged in";

    private static void Check(NegotiateAuthenticationStatusCode status)
    {
        if (status is not (NegotiateAuthenticationStatusCode.Completed
            or NegotiateAuthenticationStatusCode.ContinueNeeded))
        {
            throw new SaslException($"Kerberos reports {status}; check the ticket (kinit) or keytab, the service "
                + "name and the clocks. KRB5_TRACE=/dev/stderr shows details");
        }
    }

    // Checks that the key table has a key for the principal. With a cache name, it also creates an empty ticket cache
    // that this principal owns. NegotiateAuthentication cannot name a principal, but the Kerberos library gets tickets
    // for the owner of an empty cache.
    private static void SelectPrincipal(string keyTab, string? name, string? cacheName)
    {
        if (name is null or "*")
        {
            return;
        }

        if (InitContext(out nint context) != 0)
        {
            throw new SecurityConfigException("the Kerberos library cannot read krb5.conf");
        }

        bool hasKey = ParseName(context, name, out nint principal) == 0 && HasKey(context, keyTab, principal);
        if (hasKey && cacheName is not null && OpenCache(context, cacheName, out nint cache) == 0)
        {
            hasKey = GetCacheOwner(context, cache, out nint owner) == 0 || InitCache(context, cache, principal) == 0;
            FreePrincipal(context, owner);
            _ = CloseCache(context, cache);
        }

        FreePrincipal(context, principal);
        FreeContext(context);
        if (!hasKey)
        {
            throw new SecurityConfigException($"{keyTab} has no key for the principal {name}; see klist -k");
        }
    }

    private static bool HasKey(nint context, string keyTab, nint principal)
    {
        if (OpenKeyTab(context, $"FILE:{keyTab}", out nint table) != 0)
        {
            return false;
        }

        Span<byte> entry = stackalloc byte[KeyTabEntryBytes];
        bool isFound = GetEntry(context, table, principal, 0, 0, entry) == 0 && FreeEntry(context, entry) == 0;
        _ = CloseKeyTab(context, table);
        return isFound;
    }

    private static string Checked(string path)
    {
        RequireLibrary();
        KeyStores.ReadFile(path);
        return Path.GetFullPath(path);
    }

    private static void RequireLibrary()
    {
        if (!NativeLibrary.TryLoad(GssLibrary, out _))
        {
            throw new SecurityConfigException(DescribeMissingLibrary(OperatingSystem.IsLinux()));
        }
    }

    // Environment.SetEnvironmentVariable changes only the runtime's copy, which native libraries do not see.
    private static void SetVariable(string name, string value) => _ = SetEnv(name, value, overwrite: 1);

    [LibraryImport("libc", EntryPoint = "setenv", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int SetEnv(string name, string value, int overwrite);

    [LibraryImport(
        GssLibrary, EntryPoint = "krb5_gss_register_acceptor_identity", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int RegisterAcceptor(string path);

    [LibraryImport(Library, EntryPoint = "krb5_init_context")]
    private static partial int InitContext(out nint context);

    [LibraryImport(Library, EntryPoint = "krb5_get_default_realm")]
    private static partial int GetDefaultRealm(nint context, out nint realm);

    [LibraryImport(Library, EntryPoint = "krb5_free_default_realm")]
    private static partial void FreeDefaultRealm(nint context, nint realm);

    [LibraryImport(Library, EntryPoint = "krb5_free_context")]
    private static partial void FreeContext(nint context);

    [LibraryImport(Library, EntryPoint = "krb5_parse_name", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int ParseName(nint context, string name, out nint principal);

    [LibraryImport(Library, EntryPoint = "krb5_free_principal")]
    private static partial void FreePrincipal(nint context, nint principal);

    [LibraryImport(Library, EntryPoint = "krb5_kt_resolve", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int OpenKeyTab(nint context, string name, out nint table);

    [LibraryImport(Library, EntryPoint = "krb5_kt_get_entry")]
    private static partial int GetEntry(nint context, nint table, nint name, int version, int type, Span<byte> entry);

    [LibraryImport(Library, EntryPoint = "krb5_free_keytab_entry_contents")]
    private static partial int FreeEntry(nint context, Span<byte> entry);

    [LibraryImport(Library, EntryPoint = "krb5_kt_close")]
    private static partial int CloseKeyTab(nint context, nint table);

    [LibraryImport(Library, EntryPoint = "krb5_cc_resolve", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int OpenCache(nint context, string name, out nint cache);

    [LibraryImport(Library, EntryPoint = "krb5_cc_get_principal")]
    private static partial int GetCacheOwner(nint context, nint cache, out nint principal);

    [LibraryImport(Library, EntryPoint = "krb5_cc_initialize")]
    private static partial int InitCache(nint context, nint cache, nint principal);

    [LibraryImport(Library, EntryPoint = "krb5_cc_close")]
    private static partial int CloseCache(nint context, nint cache);
}
