using KRaftSharp.Tests.Interop.Cluster;

namespace KRaftSharp.Tests.Interop.Docs;

/// <summary>Follows the two procedures of docs/recover/mirror.md, each with two single nodes.</summary>
[Trait("Category", "Waiting")]
[Trait("Category", "Long")]
public sealed class MirrorGuideTests(DevNodes ports) : IClassFixture<DevNodes>
{
    private const string Functions = """
        cd "$(mktemp -d "$KRAFTSHARP_DATA/XXXXXX")"
        up() {
          KAFKA_LISTENERS=PLAINTEXT://$1,CONTROLLER://${1%:*}:9093 KAFKA_KRAFTSHARP_ADMIN_LISTENERS= \
            KAFKA_OFFSETS_TOPIC_NUM_PARTITIONS=1 kraftsharp server --data "${1%:*}" &>"$1.out" &
          pid=$!
          ready "$1.out" $pid
        }
        fill() {
          seq 5 | kraftsharp produce orders -b "$1"
          kraftsharp consume orders -b "$1" --group billing --from-beginning --max-messages 3
        }

        """;

    private readonly GuideShell _shell = new(ports);
    private readonly string[] _steps = [.. GuideShell.Page("docs/recover/mirror.md").Blocks("sh")];

    [Fact]
    public async Task Migration_FromItsText_LetsTheGroupContinue()
    {
        string output = await RunAsync($"""
            up new:9092 && up old:9092 && fill old:9092
            echo client.id=mirror >old.properties
            {_steps[0]}
            {_steps[1]}
            {_steps[2]}
            """);

        Assert.Contains("caught up", output);
        Assert.EndsWith("writable: orders\n4\n5\nnext\ndeleted mirror old, and kept 1 topic\n", output);
    }

    [Fact]
    public async Task Standby_FailoverAndTheWayBack_KeepRecordsAndOffsets()
    {
        string output = await RunAsync($"""
            up west:9092 && up east:9092 && fill east:9092
            {_steps[3]}
            until kraftsharp groups describe billing -b west:9092 | grep -P '^orders\t0\t3\t'; do sleep 0.2; done
            kill -9 $pid && wait $pid || rm east:9092.out
            {_steps[4]}
            echo after | kraftsharp produce orders -b west:9092
            kraftsharp consume orders -b west:9092 --group billing --max-messages 1
            up east:9092
            {_steps[5]}
            {_steps[6]}
            kraftsharp consume orders -b east:9092 --group billing --until-end
            """);

        Assert.EndsWith("deleted mirror west, and kept 1 topic\n5\nafter\n", output);
    }

    private Task<string> RunAsync(string script) => _shell.RunAsync(_shell.OnLoopback((Functions + script)
        .Replace("old:", "192.0.2.1:").Replace("new:", "192.0.2.2:")
        .Replace("east:", "192.0.2.3:").Replace("west:", "192.0.2.4:")));
}
