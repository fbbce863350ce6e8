namespace KRaftSharp.Tests.Integration.Tool;

public sealed class ServerCheckCommandTests
{
    private const string MissingCertificate = "kraftsharp.admin.listeners=https://127.0.0.1:8080";

    [Theory]
    [InlineData("--check", MissingCertificate, 1, "https needs")]
    [InlineData("--check-values", MissingCertificate, 0, "the values of node 1 are valid")]
    [InlineData("--check-values", "num.partitions=many", 1, "Invalid value many")]
    [InlineData("--check-values", "a.b=1", 0, "configuration a.b is not known")]
    public async Task Check_OfValuesOnly_NeedsNoCertificate(string option, string setting, int code, string expected)
    {
        using StringWriter output = new();

        int result = await Cli.Usage.RunAsync(
            Cli.Tool.CreateRoot(_ => null), ["server", option, "--data", "unused", "--override", setting],
            new Cli.Output.ToolConfiguration { Output = output, Error = output });

        Assert.True(result == code && $"{output}".Contains(expected), $"{output}");
    }
}
