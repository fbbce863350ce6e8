using System.Text.RegularExpressions;
using KRaftSharp.Tests.Interop.Cluster;

namespace KRaftSharp.Tests.Interop.Docs;

/// <summary>Follows the pages for tasks. They expect a healthy cluster, so no other class shares this one.</summary>
[Trait("Category", "Long")]
public sealed partial class TaskGuideTests(ThreeNodes cluster) : IClassFixture<ThreeNodes>
{
    private readonly GuideShell _shell = new(cluster);

    [Theory]
    [InlineData("docs/start/quickstart.md")]
    [InlineData("docs/troubleshoot/symptoms.md")]
    [InlineData("docs/operate/topics-and-groups.md")]
    [InlineData("docs/operate/sizing.md")]
    [InlineData("docs/operate/quotas.md")]
    [InlineData("docs/recover/backup.md")]
    public Task ConsoleBlocks_RunInOrder_PrintTheShownOutput(string name) => _shell.FollowAsync(name);

    [Fact]
    [Trait("Category", "Waiting")]
    public async Task Brokers_AddedReplacedAndRemoved_KeepTheRecords()
    {
        string[] steps = [.. GuideShell.Page("docs/operate/scale.md").Blocks("sh").Select(block => block.TrimEnd())];
        string[] setup = [.. GuideShell.Page("docs/operate/deploy.md").Blocks("sh").Select(block => block.TrimEnd())];
        string broker = GuideShell.Page("docs/operate/scale.md").Blocks("properties")[0];
        for (int node = 1; node <= 4; node++)
        {
            await _shell.WriteMachineAsync(node, $"offsets.topic.num.partitions=8\n{(node == 4 ? broker : "")}");
        }

        string output = await _shell.RunAsync(_shell.OnLoopback($$"""
            export KRAFTSHARP_BOOTSTRAP=192.0.2.1:9092
            patient
            {{setup[0]}}
            is_empty() { [ "$(kraftsharp cluster describe | grep "^$1" | cut -f6)" = 0 ]; }
            has_offsets() { [[ $(kraftsharp topics describe __consumer_offsets | cut -sf4) == *$1* ]]; }
            for n in 1 2 3; do
              cd "$KRAFTSHARP_DATA/machine$n"
              {{setup[1]}} &>out &
              pids[n]=$!
            done
            cd ../machine4
            {{steps[0]}} &>out &
            pids[4]=$!
            for n in 1 2 3 4; do ready ../machine$n/out ${pids[n]}; done
            # The disk of a developer can be fuller than the default allows.
            kraftsharp configs alter broker default --set kraftsharp.balance.disk.max.percent=100
            kraftsharp topics create orders --partitions 4
            seq 1000 | kraftsharp produce orders
            kraftsharp consume orders --group readers --from-beginning --max-messages 1
            kraftsharp partitions reassign --internal --brokers 1,2,3 --execute
            soon is_empty 4

            {{steps[1]}}
            soon has_offsets 4

            cd ../machine3
            kill -9 ${pids[3]} && wait ${pids[3]} || rm -r data out
            {{steps[4]}} &>out &
            ready out $!
            {{steps[5]}}
            green

            {{steps[2]}}
            soon is_empty 4
            kill ${pids[4]} && wait ${pids[4]}
            {{steps[3]}}
            green
            kraftsharp consume orders --from-beginning --until-end | wc -l
            """));

        Assert.EndsWith("\n1000\n", output, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Category", "Waiting")]
    public async Task OneNode_GrowsToThree_KeepsRecordsAndOffsetsWithoutTheFirst()
    {
        string[] steps = [.. GuideShell.Page("docs/operate/scale.md").Blocks("sh").Select(block => block.TrimEnd())];
        string voters = GuideShell.Page("docs/operate/scale.md").Blocks("properties")[^1].Trim();
        for (int node = 5; node <= 7; node++)
        {
            await _shell.WriteMachineAsync(node, $"node.id={node - 4}\noffsets.topic.num.partitions=2\n");
        }

        string output = await _shell.RunAsync(_shell.OnLoopback($$"""
            export KRAFTSHARP_BOOTSTRAP=192.0.2.5:9092,192.0.2.6:9092
            ID=$(kraftsharp storage random-uuid)
            cd "$KRAFTSHARP_DATA"
            sed -i 's/^controller.quorum.bootstrap.*/{{Renumbered(voters)}}/' machine[567]/server.properties
            cd machine5
            sed '/^controller.quorum/s/,.*//; /^default.replication/d; /^min.insync/d' server.properties >one.properties
            echo offsets.topic.replication.factor=1 >>one.properties
            CLUSTER_ID=$ID kraftsharp server --config one.properties &>out &
            ready out $! && first=$!
            seq 1000 | kraftsharp produce orders
            kraftsharp consume orders --group readers --from-beginning --max-messages 400 >/dev/null
            for n in 6 7; do
              cd ../machine$n
              {{steps[0]}} &>out &
              ready out $!
            done
            cd ../machine5
            kill $first && wait $first
            kraftsharp server --config server.properties &>again &
            ready again $! && first=$!
            {{steps[^1]}}
            green
            kill -9 $first
            kraftsharp consume orders --group readers --until-end | wc -l
            """));

        Assert.EndsWith("\n600\n", output, StringComparison.Ordinal);

        // The machines 1 to 4 belong to another test.
        static string Renumbered(string text) =>
            text.Replace(".1:", ".5:").Replace(".2:", ".6:").Replace(".3:", ".7:");
    }

    [Theory]
    [InlineData("one-node", 1)]
    [InlineData("three-nodes", 3)]
    public async Task ComposeFile_NodesAsProcesses_ServeAGroupOnBothListeners(string name, int count)
    {
        string file = await File.ReadAllTextAsync(Repository.PathOf("packaging", "compose", $"{name}.yaml"));
        string[] parts = file.Split("image:");
        Assert.Equal(count, parts.Length - 1);
        List<string> starts = [];
        for (int node = 1; node <= count; node++)
        {
            string folder = cluster.PathOf($"{name}{node}");
            string variables = VariablesOf(parts[0] + parts[node], node).Replace("/var/lib/kafka/data", folder);
            starts.Add($"env {variables} kraftsharp server &>{folder}.out & pids[{node}]=$!");
        }

        string output = await _shell.RunAsync(_shell.OnLoopback($$"""
            {{string.Join('\n', starts)}}
            for n in ${!pids[@]}; do ready "$KRAFTSHARP_DATA/{{name}}$n.out" ${pids[n]}; done
            echo hello | kraftsharp produce check -b 192.0.2.1:9092
            kraftsharp consume check --group readers --from-beginning --max-messages 1 -b 192.0.2.1:9094
            """));

        Assert.Equal("hello\n", output);
    }

    /// <summary>Returns the variables of a service as NAME=VALUE, with one address for each container.</summary>
    private static string VariablesOf(string yaml, int node)
    {
        string variables = string.Join(
            ' ', Variable().Matches(yaml).Select(match => $"{match.Groups[1].Value}={match.Groups[2].Value}"));
        return OwnAddress().Replace(variables, $"192.0.2.{node}:$1")
            .Replace("kafka:", "192.0.2.1:").Replace("kafka-", "192.0.2.");
    }

    [GeneratedRegex(@"^ +(KAFKA_\w+): (\S+)", RegexOptions.Multiline)]
    private static partial Regex Variable();

    [GeneratedRegex(@"(?:0\.0\.0\.0|127\.0\.0\.1):\d?(\d{4})")]
    private static partial Regex OwnAddress();
}
