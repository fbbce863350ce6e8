using System.Diagnostics;
using KRaftSharp.Testing;

namespace KRaftSharp.Tests.Integration.Security;

/// <summary>MIT's KDC on loopback, with the realm TEST. Its key table has first and kafka/127.0.0.1.</summary>
internal sealed class TestKdc : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("kraftsharp-kdc-").FullName;
    private Process? _kdc;

    /// <summary>The reason to skip a test, or null.</summary>
    public static string? Missing =>
        ProgramFolder is null ? "kadmin.local is not installed (Debian's krb5-kdc and krb5-admin-server)" : null;

    public string ConfigFile => $"{_folder}/krb5.conf";

    public string KeyTab => $"{_folder}/keytab";

    public string JaasEntry => $"com.sun.security.auth.module.Krb5LoginModule required keyTab=\"{KeyTab}\" "
        + "principal=\"kafka/127.0.0.1@TEST\";";

    private static string? ProgramFolder => $"{Environment.GetEnvironmentVariable("PATH")}:/usr/sbin".Split(':')
        .FirstOrDefault(folder => OperatingSystem.IsLinux() && File.Exists($"{folder}/kadmin.local"));

    /// <summary>Creates the realm at the first call.</summary>
    public async Task StartAsync()
    {
        if (!File.Exists(ConfigFile))
        {
            await CreateRealmAsync(TestServer.FreePort());
        }

        File.Delete($"{_folder}/pid");
        _kdc = Start("krb5kdc", $"-n -P {_folder}/pid");
        await Wait.UntilAsync(() => File.Exists($"{_folder}/pid"));
    }

    public void Stop()
    {
        _kdc?.Kill();
        _kdc?.WaitForExit();
    }

    public void Dispose()
    {
        Stop();
        Directory.Delete(_folder, recursive: true);
    }

    private async Task CreateRealmAsync(int port)
    {
        await File.WriteAllTextAsync(ConfigFile, $$"""
            [libdefaults]
            default_realm = TEST
            dns_canonicalize_hostname = false
            dns_lookup_kdc = false
            [realms]
            TEST = {
              kdc = 127.0.0.1:{{port}}
              kdc_listen = 127.0.0.1:{{port}}
              kdc_tcp_listen = 127.0.0.1:{{port}}
              database_name = {{_folder}}/db
              key_stash_file = {{_folder}}/stash
            }
            """);
        await Start("kdb5_util", "create -s -P master").WaitForExitAsync();
        await Start("kadmin.local", "addprinc -randkey kafka/127.0.0.1").WaitForExitAsync();
        await Start("kadmin.local", "addprinc -randkey other/127.0.0.1").WaitForExitAsync();
        await Start("kadmin.local", "addprinc -randkey first").WaitForExitAsync();
        await Start("kadmin.local", $"ktadd -k {KeyTab} first kafka/127.0.0.1").WaitForExitAsync();
    }

    private Process Start(string program, string arguments) =>
        Process.Start(new ProcessStartInfo($"{ProgramFolder}/{program}", arguments)
        {
            Environment = { ["KRB5_CONFIG"] = ConfigFile, ["KRB5_KDC_PROFILE"] = ConfigFile },
            RedirectStandardOutput = true,
        })!;
}
