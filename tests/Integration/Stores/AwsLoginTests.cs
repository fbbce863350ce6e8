using System.Collections.Concurrent;
using System.Diagnostics;
using System.Web;
using KRaftSharp.Testing;

namespace KRaftSharp.Tests.Integration.Stores;

/// <summary>A node finds its login in variables, profiles and roles. It is a process, because the SDK reads them from
/// the environment. One mock on loopback gives out roles and refuses every request for an object.</summary>
public sealed class AwsLoginTests : IDisposable
{
    private const string Role = "arn:aws:iam::123456789012:role/tier";

    private readonly string _folder = Directory.CreateTempSubdirectory("kraftsharp-test-").FullName;
    private readonly ConcurrentQueue<string> _requests = new();
    private readonly HttpMock _mock;

    public AwsLoginTests() => _mock = new((request, body) =>
    {
        _requests.Enqueue($"{request.RawUrl} {request.Headers["Authorization"]} {body}");
        return HttpUtility.ParseQueryString(body)["Action"] is { } action
            ? (200, RoleFor(action))
            : (403, HttpMock.Error("AccessDenied"));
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
        await File.WriteAllTextAsync(Path.Combine(_folder, "config"), $"""
            [profile keys]
            aws_access_key_id = OFTHEPROFILE
            aws_secret_access_key = hunter2
            [profile tier]
            role_arn = {Role}
            source_profile = keys
            region = eu-north-1
            """);

        string output = await StartAsync(variables.Replace("=token", $"={Path.Combine(_folder, "token")}"));

        Assert.Contains("Cannot write kraftsharp/trial-1 in s3://history/shop: the store refuses the login", output);
        Assert.DoesNotContain("hunter2", output);
        Assert.Contains(proof, _requests.First());
        Assert.Matches("^/history/shop/kraftsharp/trial-1 .*Credential=OFTHEROLE/.*/eu-north-1/s3/", _requests.Last());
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
