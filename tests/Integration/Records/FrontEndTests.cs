using System.Reflection;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using KRaftSharp.Tests.Integration.Tool;

namespace KRaftSharp.Tests.Integration.Records;

/// <summary>Gives the CLI and HTTP the same input for each operation that both have. They must agree.</summary>
[Collection(nameof(RecordsGroup))]
public sealed class FrontEndTests(RecordsNode node) : IAsyncLifetime
{
    private const string Reset = "POST /v1/groups/billing/offsets:reset?dry_run=true";
    private const string Create = "POST ~/topics?dry_run=true";
    private const string Alter = "POST ~/topics/t/configs:alter?dry_run=true";
    private const string Quota = "POST /v1/quotas:alter";
    private const string Replay = "POST /v1/topics/t/dead-letters:replay?dry_run=true";

    /// <summary>Topic t has ten records in the first of two partitions, and the group billing is at offset 4.
    /// The record of topic old has a timestamp in seconds.</summary>
    public async ValueTask InitializeAsync()
    {
        if ((await node.SendAsync("GET /v1/groups/billing")).Status != 200)
        {
            await node.DoAsync("topics create t -p 2");
            await node.DoAsync("topics create old -c retention.ms=-1");
            await node.DoAsync("topics create compacted -c cleanup.policy=compact");
            await node.DoAsync("produce t -p 0", string.Join('\n', Enumerable.Range(0, 10)));
            await node.DoAsync("produce old -f json --timestamps keep", """{"value":"x","timestamp":1798860000}""");
            await node.DoAsync("groups reset-offsets billing t:0 --to-offset 4 --execute");
        }
    }

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    [Theory]
    [InlineData("t --to-earliest", "{'to':'earliest','topics':['t']}", "")]
    [InlineData("t:0 --shift-by -1", "{'to':'shift','value':-1,'topics':['t'],'partitions':[0]}", "")]
    [InlineData("t --to-datetime 0", "{'to':'timestamp','value':0,'topics':['t']}", "")]
    [InlineData("--to-latest", "{'to':'latest'}", "leaves out 1 partition")]
    [InlineData("t --to-latest", "{'to':'timestamp','value':9223372036854775807,'topics':['t']}", "")]
    [InlineData("--to-current", "{'to':'shift','value':0}", "Nothing moves")]
    [InlineData("t --to-offset 500", "{'to':'offset','value':500,'topics':['t']}", "t-0 gets 10 instead of 500")]
    [InlineData("t --to-offset -1", "{'to':'offset','value':-1,'topics':['t']}", "t-0 gets 0 instead of -1")]
    [InlineData("--shift-by 7", "{'to':'shift','value':7}", "t-0 gets 10 instead of 11")]
    [InlineData("t --to-datetime 9000000000000", "{'to':'timestamp','value':9000000000000,'topics':['t']}", "future")]
    [InlineData("t --to-datetime 1971-01-01Z", "{'to':'timestamp','value':1,'topics':['t']}", "repeats")]
    [InlineData("t --to-datetime 1000", "{'to':'timestamp','value':1000,'topics':['t']}", "repeats")]
    [InlineData("old --to-datetime 2000", "{'to':'timestamp','value':2000,'topics':['old']}", "repeats")]
    [InlineData("old --to-datetime 20260101", "{'to':'timestamp','value':20260101,'topics':['old']}", "repeats")]
    [InlineData("old --to-datetime 1798864000", "{'to':'timestamp','value':1798864000,'topics':['old']}", "repeats")]
    public async Task Reset_SameInput_HasTheSamePlanAndWarnings(string arguments, string body, string warning)
    {
        ToolRun run = await node.DoAsync($"groups reset-offsets billing {arguments}");
        var reply = await node.SendAsync(Reset, body.Replace('\'', '"'));

        Assert.Equal(
            run.Rows.Select(row => $"{row[0]}-{row[1]} {row[3]}"),
            JsonNode.Parse(reply.Body)!.AsArray().Select(one => $"{one!["topic"]}-{one["partition"]} {one["after"]}"));
        AssertWarned(warning, run, reply.Warnings);
    }

    [Theory]
    [InlineData(
        "groups reset-offsets billing t:9 --to-earliest", Reset, "{'to':'earliest','topics':['t'],'partitions':[9]}",
        "not 9")]
    [InlineData("groups reset-offsets billing t:0,9 --to-latest", Reset, "{'to':'latest','partitions':[0,9]}", "not 9")]
    [InlineData("groups reset-offsets billing none --to-latest", Reset, "{'to':'latest','topics':['none']}", "none")]
    [InlineData(
        "groups reset-offsets billing t --shift-by 1", Reset, "{'to':'shift','value':1,'topics':['t']}",
        "no committed offset for t-1")]
    [InlineData(
        "groups reset-offsets billing --to-datetime 1798864000", Reset, "{'to':'timestamp','value':1798864000}",
        "looks like Unix seconds")]
    [InlineData(
        "groups reset-offsets billing --to-datetime 1798864000000000", Reset,
        "{'to':'timestamp','value':1798864000000000}", "after the year 9999")]
    [InlineData("groups reset-offsets billing --since 2026", Reset, "{'to':'timestamp','value':2026}", "a date or")]
    [InlineData(
        "groups reset-offsets billing --since 20260101", Reset, "{'to':'timestamp','value':20260101}", "a date or")]
    [InlineData(
        "groups reset-offsets billing --since 202601012400", Reset, "{'to':'timestamp','value':202601012400}",
        "a date or")]
    [InlineData(
        "groups reset-offsets biling --to-latest", "POST /v1/groups/biling/offsets:reset", "{'to':'latest'}",
        "billing")]
    [InlineData("groups delete none", "DELETE /v1/groups/none", "", "")]
    [InlineData("groups delete none", "DELETE ~/consumer-groups/none", "", "none")]
    [InlineData("topics create a/b", Create, "{'topic_name':'a/b'}", "")]
    [InlineData("topics create t", Create, "{'topic_name':'t'}", "exists")]
    [InlineData("topics create n -p 0", Create, "{'topic_name':'n','partitions_count':0}", "")]
    [InlineData("topics create n -r 2", Create, "{'topic_name':'n','replication_factor':2}", "")]
    [InlineData(
        "topics create n -c retention.m=1", Create,
        "{'topic_name':'n','configs':[{'name':'retention.m','value':'1'}]}", "Did you mean")]
    [InlineData(
        "topics create n -c retention.ms=1x", Create,
        "{'topic_name':'n','configs':[{'name':'retention.ms','value':'1x'}]}", "1x")]
    [InlineData("topics alter t -p 2", "PATCH ~/topics/t", "{'partitions_count':2}", "")]
    [InlineData("topics alter t -p 1", "PATCH ~/topics/t", "{'partitions_count':1}", "")]
    [InlineData(
        "topics alter t -c retention.m=1", Alter, "{'data':[{'name':'retention.m','value':'1'}]}", "Did you mean")]
    [InlineData(
        "topics alter t -c cleanup.policy=x", Alter, "{'data':[{'name':'cleanup.policy','value':'x'}]}",
        "cleanup.policy")]
    [InlineData(
        "topics alter none -c retention.ms=1", "POST ~/topics/none/configs:alter",
        "{'data':[{'name':'retention.ms','value':'1'}]}", "none")]
    [InlineData(
        "configs alter broker 1 --set kraftsharp.x=1", "PUT ~/brokers/1/configs/kraftsharp.x", "{'value':'1'}",
        "not known")]
    [InlineData(
        "configs alter broker 1 --set log.retention.ms=1x", "POST ~/brokers/1/configs:alter",
        "{'data':[{'name':'log.retention.ms','value':'1x'}]}", "1x")]
    [InlineData(
        "configs alter broker default --set log.retention.ms=1x", "PUT ~/broker-configs/log.retention.ms",
        "{'value':'1x'}", "1x")]
    [InlineData(
        "configs alter broker default --set log.retention.ms=1x", "POST ~/broker-configs:alter",
        "{'data':[{'name':'log.retention.ms','value':'1x'}]}", "1x")]
    [InlineData(
        "configs alter topic t --set retention.ms=1x", "PUT ~/topics/t/configs/retention.ms", "{'value':'1x'}", "")]
    [InlineData(
        "configs alter broker-logger 1 --set root=LOUD", "PUT /v1/brokers/1/loggers/root", "{'level':'LOUD'}", "LOUD")]
    [InlineData("topics delete none", "DELETE ~/topics/none", "", "none")]
    [InlineData("topics delete __consumer_offsets", "DELETE ~/topics/__consumer_offsets", "", "internal")]
    [InlineData(
        "topics delete-records compacted --all --dry-run", "DELETE /v1/topics/compacted/records", "", "is compacted")]
    [InlineData(
        "topics delete-records __consumer_offsets --all --dry-run", "DELETE /v1/topics/__consumer_offsets/records", "",
        "internal")]
    [InlineData(
        "topics delete-records compacted:0 --all --dry-run",
        "DELETE /v1/topics/compacted/partitions/0/records?all=true", "", "is compacted")]
    [InlineData("partitions elect t:9", "POST /v1/elections", "{'partitions':[{'topic':'t','partition':9}]}", "")]
    [InlineData(
        "partitions reassign t:0 --brokers 7 --execute", "POST /v1/reassignments",
        "{'moves':[{'topic':'t','partition':0,'replicas':[7]}]}", "7")]
    [InlineData(
        "partitions cancel t:0", "POST /v1/reassignments", "{'moves':[{'topic':'t','partition':0}]}",
        "No reassignment")]
    [InlineData("balance --drain 7", "POST /v1/balance?dry_run=true", "{'drain':[7]}", "there is no broker 7")]
    [InlineData("balance --drain 7", "POST /v1/brokers/7:drain?dry_run=true", "", "roker 7")]
    [InlineData("balance --throttle 0", "POST /v1/balance?dry_run=true", "{'throttle_bytes':0}", "throttle")]
    [InlineData("quorum remove-voter 7", "DELETE /v1/quorum/voters/7", "", "voter")]
    [InlineData(
        "quorum add-voter 7 --listener CONTROLLER=127.0.0.1:1", "POST /v1/quorum/voters",
        "{'voter_id':7,'directory_id':'AAAAAAAAAAAAAAAAAAAABw','endpoints':[]}", "")]
    [InlineData(
        "mirror create a/b --source 127.0.0.1:1", "POST /v1/mirrors", "{'name':'a/b','source':'127.0.0.1:1'}",
        "The name of a mirror")]
    [InlineData("mirror alter none --topics x", "POST /v1/mirrors/none:alter", "{'topics':'x'}", "no mirror")]
    [InlineData("mirror promote none", "POST /v1/mirrors/none:promote", "", "no mirror")]
    [InlineData("mirror failover none", "POST /v1/mirrors/none:failover", "", "no mirror")]
    [InlineData("mirror delete none", "DELETE /v1/mirrors/none", "", "no mirror")]
    [InlineData(
        "acls add --principal a --topic t --operation read", "POST /v1/acls",
        "{'principal':'a','resources':[{'type':'TOPIC','name':'t'}],'operations':['READ']}", "not a valid principal")]
    [InlineData(
        "acls remove --topic t --execute",
        "DELETE ~/acls?resource_type=TOPIC&resource_name=t&pattern_type=LITERAL&operation=ANY&permission=ANY", "",
        "No Authorizer")]
    [InlineData("tokens create", "POST /v1/tokens", "", "token")]
    [InlineData("tokens renew AAAA", "POST /v1/tokens/none:renew", "", "token")]
    [InlineData("tokens expire AAAA", "DELETE /v1/tokens/none", "", "token")]
    [InlineData("cluster unregister 7", "DELETE /v1/brokers/7", "", "7")]
    [InlineData(
        "quotas set --user a producer_byte_rate=-1", Quota,
        "{'entity':{'user':'a'},'values':{'producer_byte_rate':-1}}", "")]
    [InlineData(
        "quotas set --user a producer_rate=1", Quota, "{'entity':{'user':'a'},'values':{'producer_rate':1}}",
        "producer_rate")]
    [InlineData(
        "quotas set --ip x/y connection_creation_rate=1", Quota,
        "{'entity':{'ip':'x/y'},'values':{'connection_creation_rate':1}}", "")]
    [InlineData("users set a --iterations 1", "PUT /v1/users/a", "{'password':'x','iterations':1}", "")]
    [InlineData("users delete none", "DELETE /v1/users/none", "", "")]
    [InlineData("dead-letters replay t --to t", Replay + "&to=t", "", "")]
    [InlineData("dead-letters replay t --to none", Replay + "&to=none", "", "none")]
    [InlineData("dead-letters replay t:9", Replay + "&partition=9", "", "not 9")]
    [InlineData("produce t -p 9", "POST ~/topics/t/records", "{'partition_id':9,'value':{'data':1}}", "")]
    [InlineData("produce compacted", "POST ~/topics/compacted/records", "{'value':{'data':1}}", "key")]
    [InlineData("search t -p 9", "GET /v1/topics/t/search?partitions=9", "", "partitions 0 to 1")]
    public async Task WrongInput_IsRefusedByBoth(string command, string request, string body, string cause)
    {
        ToolRun run = await node.RunAsync(command, "x");
        var reply = await node.SendAsync(request, body.Replace('\'', '"'));

        // A route for several items has an error for each of them in its body.
        bool isRefused = reply.Status >= 400 || reply.Body.Contains("\"error\":\"") || reply.Body.Contains("code\":4");
        Assert.True(run.Code != 0 && run.Error.Contains(cause), $"{run.Code} {run.Error}");
        Assert.True(isRefused && reply.Body.Contains(cause), $"{reply}");
    }

    [Theory]
    [InlineData(
        "topics create n -c retention.ms=7d --dry-run", Create,
        "{'topic_name':'n','configs':[{'name':'retention.ms','value':'7d'}]}", "")]
    [InlineData(
        "topics create n -c min.insync.replicas=2 --dry-run", Create,
        "{'topic_name':'n','configs':[{'name':'min.insync.replicas','value':'2'}]}", "more than the 1 replica")]
    [InlineData(
        "topics alter t -c min.insync.replicas=2 --dry-run", Alter,
        "{'data':[{'name':'min.insync.replicas','value':'2'}]}", "more than the 1 replica")]
    [InlineData(
        "topics alter t -p 3 --dry-run", "PATCH ~/topics/t?dry_run=true", "{'partitions_count':3}", "other partitions")]
    [InlineData(
        "topics alter t --delete-config retention.ms --dry-run", Alter,
        "{'data':[{'name':'retention.ms','operation':'DELETE'}]}", "Nothing to reset")]
    [InlineData("topics delete t --dry-run", "DELETE ~/topics/t?dry_run=true", "", "10 records")]
    [InlineData(
        "topics delete-records t --all --dry-run", "DELETE /v1/topics/t/records?dry_run=true", "", "10 records")]
    [InlineData(
        "groups reset-offsets biling t --to-latest", "POST /v1/groups/biling/offsets:reset?dry_run=true&force=true",
        "{'to':'latest','topics':['t']}", "Did you mean")]
    [InlineData(
        "configs alter topic t --delete retention.ms --dry-run", "DELETE ~/topics/t/configs/retention.ms?dry_run=true",
        "", "Nothing to reset")]
    [InlineData(
        "configs alter broker 1 --delete log.retention.ms --dry-run",
        "DELETE ~/brokers/1/configs/log.retention.ms?dry_run=true", "", "Nothing to reset")]
    [InlineData(
        "configs alter broker default --delete log.retention.ms --dry-run",
        "DELETE ~/broker-configs/log.retention.ms?dry_run=true", "", "Nothing to reset")]
    public async Task DryRun_SameInput_HasTheSameWarnings(string command, string request, string body, string warning)
    {
        ToolRun run = await node.DoAsync(command);
        var reply = await node.SendAsync(request, body.Replace('\'', '"'));

        Assert.True(reply.Status < 300, $"{reply}");
        AssertWarned(warning, run, reply.Warnings);
        Assert.Equal(10, (await node.SearchAsync("t")).Hits.Length);
    }

    /// <summary>One front end may refuse such input and the other only warn, but both give the cause.</summary>
    [Theory]
    [InlineData("cluster unregister 1", "DELETE /v1/brokers/1?dry_run=true", "Broker 1 is")]
    [InlineData("search t --since 20260101", "GET /v1/topics/t/search?from_ms=20260101", "a date or")]
    [InlineData("transactions fence typo", "POST /v1/transactions/typo:abort", "ransactional")]
    [InlineData(
        "transactions abort t:0 --start-offset 0",
        "POST /v1/topics/t/partitions/0/hanging-transaction:abort?start_offset=0", "open transaction")]
    [InlineData("users remove none --dry-run", "POST /v1/users/none:remove?dry_run=true", "would end 0 SCRAM")]
    public async Task DoubtfulInput_IsNamedByBoth(string command, string request, string cause)
    {
        var reply = await node.SendAsync(request);
        ToolRun run = await node.RunAsync(command, "n\n", onTerminal: true);

        Assert.All([run.Error + run.Output, reply.Warnings + reply.Body], text => Assert.Contains(cause, text));
    }

    [Fact]
    public async Task Tables_HaveEachRouteThatChangesSomething()
    {
        // The CLI has no command for these, or it is a client of the route itself.
        Regex exempt = new("/session|/faults|/schema-re|fence$|/throttle|^DELETE /v1/balance|:batch|^POST /v3.*/acls$");
        string[] requests =
        [
            .. from method in typeof(FrontEndTests).GetMethods()
               from row in method.GetCustomAttributes<InlineDataAttribute>()
               from text in row.Data.OfType<string>()
               select text.Split('?')[0].Replace("~", "/v3/clusters/c"),
        ];
        JsonNode api = JsonNode.Parse((await node.SendAsync("GET /openapi/v1.json")).Body)!;
        string[] routes =
        [
            .. from path in api["paths"]!.AsObject()
               from method in path.Value!.AsObject()
               where method.Key is "post" or "put" or "patch" or "delete"
               select $"{method.Key.ToUpperInvariant()} {path.Key}",
        ];

        Assert.Contains("DELETE /v1/brokers/{broker_id}", routes);
        Assert.DoesNotContain(routes, route => !exempt.IsMatch(route)
            && !requests.Any(new Regex($"^{Regex.Replace(route, "{.*?}", "[^/:]+")}$").IsMatch));
    }

    [Fact]
    public async Task Reset_FromTheOutputOfDescribe_LoadsItsOffsets()
    {
        string file = Path.GetTempFileName();
        string described = (await node.DoAsync("groups describe billing --output tsv")).Output;
        await File.WriteAllTextAsync(
            file, described + "\ngroup\trebalanced\tduration ms\twaited for\twhy\nbilling\t10:00\t5\t\tone left\n");

        ToolRun run = await node.DoAsync($"groups reset-offsets billing --from-file {file}");
        await File.WriteAllTextAsync(file, "t,9,1");
        ToolRun missing = await node.RunAsync($"groups reset-offsets billing --from-file {file}");
        File.Delete(file);

        Assert.Equal(["t", "0", "4", "4"], Assert.Single(run.Rows)[..4]);
        Assert.Contains("has partitions 0 to 1, not 9", missing.Error);
    }

    [Theory]
    [InlineData("--offset 5000", "offset 5000 is beyond the end of partitions t:0,1")]
    [InlineData("--offset 3 -p 0 --from-beginning", "--from-beginning has no effect")]
    public async Task Consume_AnOptionWithoutEffect_IsNamed(string options, string warning) =>
        Assert.Contains(warning, (await node.DoAsync($"consume t -e {options}")).Error);

    private static void AssertWarned(string warning, ToolRun run, string headers)
    {
        Assert.Equal((warning != "", warning != ""), (run.Error.Contains("warning:"), headers != ""));
        Assert.All([run.Error, headers], text => Assert.Contains(warning, text));
    }
}
