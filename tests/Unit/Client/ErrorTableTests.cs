using System.Text.RegularExpressions;
using KRaftSharp.Client;
using KRaftSharp.Protocol;

namespace KRaftSharp.Tests.Unit.Client;

/// <summary>Compares the error tables of the manual and the internals with the rules that the clients use.</summary>
public sealed class ErrorTableTests
{
    [Fact]
    public void Table_EachErrorCode_MatchesTheRules()
    {
        string[][] rows =
        [
            .. File.ReadLines(Repository.PathOf("docs/develop/client.md"))
                .Where(line => line.StartsWith('|'))
                .Select(line => line.Split('|', StringSplitOptions.TrimEntries)[1..]),
        ];

        Assert.All(Enum.GetValues<ErrorCode>().Where(code => code != ErrorCode.None), code =>
        {
            string[] row = Find(ErrorCodes.KafkaName(code))
                ?? Find(ErrorCodes.IsRetriable(code) ? "other retriable" : "Most others")!;
            Assert.Equal(ErrorRules.RepeatsRead(code), row[1] == "retries");
            Assert.Equal(ErrorRules.RepeatsRead(code), row[2] == "retries");
            Assert.Equal(ErrorCodes.IsRetriable(code), row[3] == "retries");
            Assert.Equal(new KafkaException(code).IsTransient, row[4].StartsWith("waits", StringComparison.Ordinal));
        });

        string[]? Find(string words) => Array.Find(rows, row => Regex.IsMatch(row[0], $@"\b{words}\b"));
    }
}
