using System.Text.RegularExpressions;
using KRaftSharp.Testing;
using KRaftSharp.Tests.Integration.Admin;
using KRaftSharp.Tests.Integration.Tool;

namespace KRaftSharp.Tests.Integration.KafkaCommands;

/// <summary>The lines of <c>kafka-delegation-tokens</c>, which the recordings lack because it needs a login.</summary>
public sealed class DelegationTokensTests(SecureFixture node) : IClassFixture<SecureFixture>
{
    private const string Header = "\nTOKENID         HMAC                           OWNER           REQUESTER       "
        + "RENEWERS                  ISSUEDATE       EXPIRYDATE      MAXDATE        \n";

    [Fact]
    public async Task Token_CreatedDescribedRenewedAndExpired_PrintsKafkasLines()
    {
        string created = await RunAsync("--create --max-life-time-period -1 --owner-principal User:job "
            + "--renewer-principal User:admin --renewer-principal User:bob");
        string[] cells = created.Split('\n')[^2].Split(' ');
        (string id, string hmac) = (cells[0], cells[1]);
        string table =
            $"{Header}\n{id} {hmac} User:job        User:admin      [User:admin, User:bob]    DATE DATE DATE\n";

        Assert.Equal(
            "Calling create token operation with renewers :[User:admin, User:bob] , max-life-time-period :-1\n"
            + $"Created delegation token with tokenId : {id}\n{table}", created);
        Assert.Equal(
            $"Calling describe token operation for owners: [User:job]\nTotal number of tokens : 1{table}",
            await RunAsync("--describe --owner-principal User:job"));
        Assert.Equal(
            $"Calling renew token operation with hmac :{hmac} , renew-time-period :{long.MaxValue}\n"
            + "Completed renew operation. New expiry date : DATE",
            await RunAsync($"--renew --renew-time-period {long.MaxValue} --hmac {hmac}"));
        Assert.Equal(
            $"Calling expire token operation with hmac :{hmac} , expire-time-period :-1\n"
            + "Completed expire operation. New expiry date : DATE",
            await RunAsync($"--expire --expiry-time-period -1 --hmac {hmac}"));
        await Wait.UntilAsync(async () => await RunAsync("--describe")
            == $"Calling describe token operation for current user.\nTotal number of tokens : 0{Header}");
    }

    [Theory]
    [InlineData("--create --renew", "exactly one action: --create, --renew, --expire or --describe")]
    [InlineData("--create", "Missing required argument \"[max-life-time-period]\"")]
    [InlineData("--describe --hmac AA==", "Option \"[describe]\" can't be used with option \"[hmac]\"")]
    [InlineData("--describe --owner-principal bob", "principalType:principalName but got bob")]
    [InlineData("--expire --expiry-time-period -1 --hmac AA", "Delegation Token is not found on server")]
    public async Task Command_WrongArguments_FailsAsKafkasDoes(string line, string error) =>
        Assert.Contains(error, await RunAsync(line, code: 1));

    private async Task<string> RunAsync(string line, int code = 0)
    {
        string file = Path.GetTempFileName();
        await File.WriteAllLinesAsync(
            file, node.Cluster.Security.ClientProperties().Select(one => $"{one.Key}={one.Value.Replace('\n', ' ')}"));
        ToolRun run = await CommandCluster.RunAsync(
            $"kafka-delegation-tokens {line} --command-config {file} "
            + $"--bootstrap-server {node.Cluster.BootstrapServers}");
        File.Delete(file);
        Assert.True(run.Code == code, run.Error);
        return code == 0 ? Regex.Replace(run.Output, @"\d{4}-\d\d-\d\dT\d\d:\d\d", "DATE") : run.Error;
    }
}
