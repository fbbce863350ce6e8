using System.CommandLine;
using System.Security.Cryptography;
using KRaftSharp.Cli.Output;
using KRaftSharp.Server.Hosting;

namespace KRaftSharp.Cli.Security;

/// <summary><c>certificates</c>: creates a certificate authority, and issues or renews certificates.</summary>
internal static class CertificatesCommand
{
    private const int MaxDays = 3650;

    public static Command Create()
    {
        Argument<string[]> names = ListArgument.Required(
            "name", "Writes NAME.pem with a new key and a certificate for CN=NAME; replaces an existing file");
        Option<string> folder = new("--dir")
        {
            Description = "Directory of the files. The CA (ca.pem, ca.key) is created there if it is missing",
            Required = true,
        };
        Option<string[]> hosts = new("--host") { Description = "Host name or IP address of a node; repeatable" };
        Option<int> days = new("--days") { Description = "Days of validity", DefaultValueFactory = _ => 365 };
        Command command = new("certificates", "Issue TLS certificates for nodes and clients")
        {
            names, folder, hosts, days,
        };
        command.SetAction(arguments =>
        {
            try
            {
                Issue(
                    arguments.GetRequiredValue(folder), arguments.GetRequiredValue(names),
                    arguments.GetValue(hosts) ?? [], arguments.GetValue(days),
                    arguments.InvocationConfiguration.Output);
                return 0;
            }
            catch (Exception error) when (error is ArgumentException or CryptographicException or IOException
                or UnauthorizedAccessException)
            {
                arguments.InvocationConfiguration.Error.WriteLine($"kraftsharp certificates: {error.Message}");
                return error is ArgumentException ? CommandErrors.UsageError : CommandErrors.Failed;
            }
        });
        return command;
    }

    /// <summary>Writes NAME.pem for each name, and first the authority if the folder has none.</summary>
    public static void Issue(string folder, string[] names, string[] hosts, int days, TextWriter output)
    {
        Usage.RejectIf(days is < 1 or > MaxDays, $"--days must be from 1 to {MaxDays}");
        Usage.RejectIf(
            names.Any(name => name.ToUpperInvariant() is "" or "CA" or ['-', ..] || Path.GetFileName(name) != name),
            "a name must be a file name other than 'ca', without a leading dash");
        Directory.CreateDirectory(folder);
        (string certificateFile, string keyFile) = (Path.Combine(folder, "ca.pem"), Path.Combine(folder, "ca.key"));
        if (!File.Exists(certificateFile) && !File.Exists(keyFile))
        {
            LocalAuthority created = LocalAuthority.Create();
            PrivateFile.Write(keyFile, created.KeyPem);
            File.WriteAllText(certificateFile, created.CertificatePem);
            output.WriteLine($"created the CA {certificateFile}; keep {keyFile} secret");
        }

        LocalAuthority authority = new(File.ReadAllText(certificateFile), File.ReadAllText(keyFile));
        foreach (string name in names)
        {
            (string certificate, string key) = authority.Issue(name, hosts, days);
            string path = Path.Combine(folder, $"{name}.pem");
            PrivateFile.Write(path, key + certificate);
            output.WriteLine($"wrote {path}: CN={name}, for "
                + (hosts.Length == 0 ? "a client (a node needs --host)" : string.Join(", ", hosts)));
        }
    }
}
