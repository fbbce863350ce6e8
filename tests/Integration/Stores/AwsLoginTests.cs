using System.Collections.Concurrent;
using System.Diagnostics;
using System.Web;
using KRaftSharp.Testing;

namespace KRaftSharp.Tests.Integration.Stores;

/// <summary>A node finds its login in variables, profiles and roles. It is a process, because the SDK reads them from
/// the environment. One mock on loopback gives out roles and refuses every request for an object.</summary>
[Trait("Category", "Slow")]
public sealed class AwsLoginTests : IDisposable
{
    private const string Role = "arn:aws:iam::123456789012:role/tier";

    private readonly string _folder = Directory.CreateTempSubdirectory("kraftsharp-test-").FullName;
    private readonly ConcurrentQueue<string> _requests = new();
    private readonly HttpMock _mock;

    // Gets the action of a request for a role, or null.
    private Func<string?, (int, string)> _respond =
        action => action is null ? (403, HttpMock.Error("AccessDenied")) : (200, RoleFor(action));

    public AwsLoginTests() => _mock = new((request, body) =>
    {
        _requests.Enqueue($"{request.Path}{request.QueryString} {request.Headers.Authorization} {body}");
        return _respond(HttpUtility.ParseQueryString(body)["Action"]);
    });

    public void Dispose()
    {
        _mock.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    [Theory]
    [InlineData($"AWS_WEB_IDENTITY_TOKEN_FILE=token AWS_ROLE_ARN={Role} AWS_REGION=eu-north-1", "Token=of-the-pod")]
    [InlineData("AWS_PROFILE=tier", "Credential=OFTHEPROFILE/")]
    public async Task Start_RoleThatTheStoreRefuses_UsesTheRoleAndNamesTheCause(string variables, string proof)
    {
        await File.WriteAllTextAsync(Path.Combine(_folder, "token"), "of-the-pod");
        WriteProfiles("OFTHEPROFILE");

        string output = await StartAsync(variables.Replace("=token", $"={Path.Combine(_folder, "token")}"));

        Assert.Contains(
            "Cannot write kraftsharp/trial-1 in s3://history/shop: the store refuses the credentials", output);
        Assert.DoesNotContain("hunter2", output);
        Assert.Contains(proof, _requests.First());
        Assert.Matches(
            "Credential=OFTHEROLE/.*/eu-north-1/s3/",
            _requests.Last(one => one.StartsWith("/history/shop/kraftsharp/trial-1 ", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task Start_MountedKeysAreRenewedAndTheirRoleIsRefused_UsesThemAndGivesTheReason()
    {
        WriteProfiles("FIRST");
        _respond = action =>
        {
            if (action is null)
            {
                WriteProfiles("SECOND");
                return (200, "");
            }

            return _requests.Last().Contains("Credential=SECOND/")
                ? (403, $"<ErrorResponse>{HttpMock.Error("AccessDenied")}</ErrorResponse>")
                : (200, RoleFor(action));
        };

        Assert.Matches(
            "Cannot read .* refuses the credentials.*the role was not granted: HTTP 403 AccessDenied: Refused",
            await StartAsync("AWS_PROFILE=tier"));
    }

    // Behind a link, as in a mounted Secret, a watcher of the folder sees no change of the file.
    private void WriteProfiles(string keyId)
    {
        Require.Links();
        string target = Path.Combine(Directory.CreateDirectory(Path.Combine(_folder, "mount")).FullName, "profiles");
        File.WriteAllText(target, $"""
            [profile keys]
            aws_access_key_id = {keyId}
            aws_secret_access_key = hunter2
            [profile tier]
            role_arn = {Role}
            source_profile = keys
            region = eu-north-1
            """);
        if (!File.Exists(Path.Combine(_folder, "config")))
        {
            File.CreateSymbolicLink(Path.Combine(_folder, "config"), target);
        }
    }

    private async Task<string> StartAsync(string variables)
    {
        ProcessStartInfo start = new("dotnet", [typeof(Cli.Tool).Assembly.Location, "server", "--data", _folder + "/d"])
        {
            RedirectStandardOutput = true,
        };
        start.Environment.Keys.Where(name => name.StartsWith("AWS_", StringComparison.Ordinal)).ToList()
            .ForEach(name => start.Environment.Remove(name));
        string[] all =
        [
            .. variables.Split(' '), "AWS_EC2_METADATA_DISABLED=true", $"AWS_ENDPOINT_URL={_mock.Url}",
            $"AWS_CONFIG_FILE={Path.Combine(_folder, "config")}",
            $"AWS_SHARED_CREDENTIALS_FILE={Path.Combine(_folder, "credentials")}",
            $"KAFKA_LISTENERS=PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:{TestServer.FreePort()}",
            "KAFKA_KRAFTSHARP_ADMIN_LISTENERS=", "KAFKA_REMOTE_LOG_STORAGE_SYSTEM_ENABLE=true",
            "KAFKA_KRAFTSHARP_REMOTE_STORAGE_URL=s3://history/shop",
        ];
        foreach (string[] pair in all.Select(variable => variable.Split('=', 2)))
        {
            start.Environment[pair[0]] = pair[1];
        }

        using Process process = Process.Start(start)!;
        try
        {
            string output = await process.StandardOutput.ReadToEndAsync().WaitAsync(2 * Wait.Timeout);
            await process.WaitForExitAsync();
            Assert.True(process.ExitCode == 1, output);
            return output;
        }
        finally
        {
            process.Kill();
        }
    }

    private static string RoleFor(string action) =>
        $"<{action}Response><{action}Result><Credentials><AccessKeyId>OFTHEROLE</AccessKeyId>"
            + "<SecretAccessKey>hunter2</SecretAccessKey><SessionToken>session</SessionToken>"
            + $"<Expiration>{DateTime.UtcNow.AddHours(1):O}</Expiration></Credentials>"
            + $"<AssumedRoleUser><Arn>{Role}</Arn></AssumedRoleUser></{action}Result></{action}Response>";
}
