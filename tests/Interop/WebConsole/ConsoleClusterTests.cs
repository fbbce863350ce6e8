using System.Text.RegularExpressions;
using Confluent.Kafka;
using Confluent.Kafka.Admin;
using KRaftSharp.Testing;
using KRaftSharp.Tests.Interop.Clients;
using KRaftSharp.Tests.Interop.Cluster;
using Microsoft.Playwright;
using static KRaftSharp.Tests.Interop.WebConsole.ConsoleFixture;
using Own = KRaftSharp.Client.Admin;

namespace KRaftSharp.Tests.Interop.WebConsole;

/// <summary>Lists, groups, security, accessibility, and the failure of a node.</summary>
[Collection(ThreeNodesGroup.Name)]
[Trait("Category", "Long")]
public sealed class ConsoleClusterTests(ThreeNodes cluster, ConsoleFixture console) : IClassFixture<ConsoleFixture>
{
    private const string FirstRow = "main tbody tr:first-child";

    /// <summary>A module that only <c>import()</c> names does not count.</summary>
    [Fact]
    public void Files_OfTheFirstPage_StayBelow200KB()
    {
        string folder = Repository.PathOf("src", "Server", "Admin", "Console", "Page");
        List<string> files = [.. Directory.GetFiles(folder)];
        for (int i = 0; i < files.Count; i++)
        {
            string parent = Path.GetDirectoryName(files[i])!;
            string[] imports =
            [
                .. Regex.Matches(File.ReadAllText(files[i]), @"(?:\bfrom|\bimport) '(\.[^']+\.js)';")
                    .Select(match => Path.GetFullPath(match.Groups[1].Value, parent)).Except(files),
            ];
            files.AddRange(imports);
        }

        Assert.Contains(Path.Combine(folder, "lib", "json.js"), files);
        Assert.InRange(files.Sum(file => new FileInfo(file).Length), 1, 199_999);
    }

    [Theory]
    [InlineData(ColorScheme.Light, 1280, "cluster topics ~ ~/partitions/0 groups balance operations events")]
    [InlineData(ColorScheme.Light, 1024, "cluster/1/connections groups")]
    [InlineData(ColorScheme.Dark, 360, "cluster topics?layout=map ~?record=0-0 ~/configs?show=set groups/@ metadata")]
    public async Task Pages_EachThemeAndWidth_AreAccessibleAndFit(ColorScheme scheme, int width, string addresses)
    {
        Require.All(Installed.Chromium);
        string topic = $"a{width}".PadRight(249, 'n');
        await console.CreateAsync(topic, Orders(3));
        await using ConsolePage page = await console.OpenAsync("cluster");
        await page.Page.EmulateMediaAsync(new() { ColorScheme = scheme });
        await page.ClickAsync("Explain");
        await page.Page.SetViewportSizeAsync(width, 740);
        foreach (string address in addresses.Split(' '))
        {
            await page.GoAsync(address.Replace("~", $"topics/{topic}").Replace("@", console.Busy));
            await page.AuditAsync($"{scheme} {address}");
            Assert.Empty(await page.CutTablesAsync());
        }
    }

    [Fact]
    public async Task Broker_InService_CanBeRetiredButNotAdded()
    {
        Require.All(Installed.Chromium);
        await using ConsolePage page = await console.OpenAsync("cluster/1");

        await page.Expect(".heading.top button").ToHaveTextAsync(["Fence", "Decommission", "Unregister"]);
    }

    [Fact]
    public async Task Cluster_Page_NamesTheClusterAndEndsWithTheScans()
    {
        Require.All(Installed.Chromium);
        await using ConsolePage page = await console.OpenAsync("cluster");

        await page.ShowsAsync("Version ", "#about");
        await page.ShowsAsync("Cluster id ", "main .cluster");
        await page.ShowsAsync("Scrubbing", "main h2 >> nth=-1");
    }

    [Fact]
    public async Task Fence_Dialog_CanForce()
    {
        Require.All(Installed.Chromium);
        await using ConsolePage page = await console.OpenAsync("cluster/1");

        await page.ClickAsync("Fence");
        await page.Page.Locator("dialog [name=force]").CheckAsync();

        await page.Expect("dialog details").ToContainTextAsync(":fence?force=true");
    }

    [Fact]
    public async Task Topic_Unknown_OffersNothing()
    {
        Require.All(Installed.Chromium);
        await using ConsolePage page = await console.OpenAsync("topics/no-such-topic/groups");

        await page.ShowsAsync("This topic does not exist");
        await page.Expect("main :is(button, .tabs):visible").ToHaveCountAsync(0);
        await page.AuditAsync("unknown topic");
    }

    [Fact]
    public async Task Lists_KeyboardOnly_FilterSortAndPage()
    {
        Require.All(Installed.Chromium);
        using IAdminClient admin = cluster.CreateAdmin();
        string[] names = [.. Enumerable.Range(10, 51).Select(i => $"listed-{i}")];
        await admin.CreateTopicsAsync(
            names.Select(name => new TopicSpecification { Name = name, NumPartitions = 1, ReplicationFactor = 1 }));
        await console.CreateAsync("listed-large", Orders(12));
        await console.CommitStartAsync("listed", "listed-large");
        await using ConsolePage page = await console.OpenAsync("cluster");
        await page.Button("Take the tour").PressAsync("Enter");
        for (int stop = 1; stop <= 6; stop++)
        {
            await page.ShowsAsync($"{stop} of 6", ".tour");
            await page.Page.Keyboard.PressAsync("Enter");
        }

        await page.GoAsync("topics");
        await page.Page.Keyboard.TypeAsync("/LISTED-");
        await page.ShowsAsync("1–50 of 52");
        await page.Button("Next").PressAsync("Enter");
        await page.Page.ReloadAsync();
        await page.ShowsAsync("listed-60", FirstRow);
        foreach ((string column, string first) in new[] { ("Size", "large"), ("Name", "10"), ("Lag", "large") })
        {
            await page.Button(column).PressAsync("Enter");
            await page.ShowsAsync($"listed-{first}", FirstRow);
        }

        await page.FillAsync("Filter topics", "large l*ted");
        await page.Expect("main .status").ToHaveTextAsync("1 matching topic");
        await page.GoAsync("topics?sort=rate");
        await page.ShowsAsync(console.Busy, FirstRow);
        await page.GoAsync("topics?show=unhealthy&filter=listed");
        await page.ShowsAsync("Nothing matches");
        await admin.DeleteTopicsAsync(names);
    }

    [Fact]
    public async Task Offsets_Reset_ShowTheEffectAndNeedAnEmptyGroup()
    {
        Require.All(Installed.Chromium);
        const string Group = "team/<b>?a#%";
        await console.CreateAsync("console-lag", Orders(60));
        await console.CommitStartAsync(Group, "console-lag");
        await using ConsolePage page = await console.OpenAsync("topics/console-lag/groups");
        await page.Expect($"{FirstRow} td:nth-child(7)").ToHaveTextAsync("60");
        await page.Page.GetByText(Group).ClickAsync();
        await page.ShowsAsync("60 records behind");
        await page.BeginAsync("Reset offsets", "Move to", "offset", "Offset", "9007199254740993");
        await page.ShowsAsync("skips 60 records and repeats 0");
        await page.ShowsAsync("\"value\":9007199254740993");
        await page.AuditAsync("reset");
        await page.SubmitAsync("has caught up", "main");
        await page.BeginAsync("Reset", "Move to", "shift", "Shift by", "-4");
        await page.ShowsAsync("skips 0 records and repeats 4.");
        await page.SubmitAsync("4 records behind", "main");
        await page.BeginAsync("Delete");
        await page.SubmitAsync("Deleted group");

        await page.FillAsync("Filter groups", console.Busy);
        await page.Expect(FirstRow).ToContainTextAsync(new Regex($@"^{console.Busy}Stable.*16[1-9][\d.k]*/s"));
        await page.BeginAsync("Reset offsets");
        await page.ShowsAsync("has members", "dialog");
        await page.Expect("dialog .primary").ToBeDisabledAsync();

        using IConsumer<Ignore, Ignore> idle = new ConsumerBuilder<Ignore, Ignore>(new ConsumerConfig
        {
            BootstrapServers = cluster.Bootstrap,
            GroupId = "console-idle",
            GroupProtocol = GroupProtocol.Consumer,
        }).Build();
        idle.Subscribe("console-lag");
        await Wait.UntilAsync(() => idle.Consume(50) is null && idle.Assignment.Count == 6);
        await page.GoAsync("groups/console-idle");
        await page.ShowsAsync("console-lag0, 1, 2, 3, 4, 5", "[aria-label=Members]");
        await page.ShowsAsync("has committed no offsets");
        idle.Close();
    }

    [Fact]
    public async Task LiveTail_ControllerKilled_ContinuesAndShowsTheFailure()
    {
        Require.All(Installed.Chromium);
        await using ConsolePage overview = await console.OpenAsync("cluster");
        int victim = await overview.Page.Locator(".brokers tr:has-text('Controller')")
            .EvaluateAsync<int>("row => Number(row.dataset.key)");
        await using ConsolePage page = await console.OpenAsync(
            $"topics/{console.Busy}", cluster.AdminAddressOf((victim % ThreeNodes.Count) + 1));
        await page.ClickAsync("Live tail");
        await page.Expect("#health").Not.ToBeEmptyAsync();
        await cluster.KillAsync(victim);
        try
        {
            // All six partitions must show a record from after the kill, including those that the node led.
            await page.Page.EvaluateAsync("() => { window.killedAt = Date.now(); window.seen = new Set(); }");
            await Wait.UntilAsync(() => page.Page.EvaluateAsync<bool>("""
                () => [...document.querySelectorAll('.records tbody tr')].some(({ cells }) =>
                  new Date(cells[0].textContent) > killedAt && seen.add(cells[1].textContent).size === 6)
                """));
            await page.ClickAsync("Pause");
            string paused = await page.Page.Locator(".records").InnerTextAsync();
            await page.Expect(".strip").Not.ToHaveTextAsync((await page.Page.Locator(".strip").TextContentAsync())!);
            Assert.Equal(paused, await page.Page.Locator(".records").InnerTextAsync());
            await page.GoAsync($"topics/{console.Busy}/partitions/0");
            await page.ShowsAsync("out of sync", ".story");
            await page.GoAsync($"topics?show=unhealthy&filter={console.Busy}");
            await page.ShowsAsync("6 under-replicated");
            await page.GoAsync("cluster");
            await page.ShowsAsync($"Broker {victim} is down since", ".summary .note >> nth=0");
            await page.ShowsAsync("replicas are offline", ".summary .note:has(a[href$=unhealthy]) ul");
            await page.ShowsAsync("Down", $".brokers [data-key='{victim}']");
            await page.ShowsAsync($"Broker {victim} is fenced", ".log");
            await page.ShowsAsync("became the active controller", ".log");
            await page.Expect(".chart:first-child path[d*=L] >> nth=0").ToBeAttachedAsync();
            await page.ShowsAsync($"no response from broker {victim}", "section:has(.charts)");
            await page.AuditAsync("killed");
        }
        finally
        {
            await cluster.StartAsync(victim);
        }

        await overview.ShowsAsync("Online", $".brokers [data-key='{victim}']");
        await page.ShowsAsync("All replicas are in sync again", ".log");
    }

    [Fact]
    public async Task Pages_MajorityIsLost_NameTheNodesAndShowNoOldFigureAsCurrent()
    {
        Require.All(Installed.Chromium);
        await using ConsolePage page = await console.OpenAsync("cluster");
        await page.ShowsAsync("is the active controller", ".summary");
        await cluster.KillAsync(2);
        await cluster.KillAsync(3);
        try
        {
            await page.ShowsAsync("No majority: node 1 reaches 1 of 3 voters. Start node 2 or 3", ".summary");
            await page.ShowsAsync("Node 3 refuses the connection, unreachable since", ".summary");
            await page.ShowsAsync("Brokers online1 of 3Partitions onlineUnknown", ".summary");
            await page.ShowsAsync("Unreachable", ".brokers [data-key='3']");
            await page.AuditAsync("no majority");
            await page.GoAsync("topics");
            await page.ShowsAsync("may be outdated", "#outage");
            await page.AuditAsync("no majority topics");
        }
        finally
        {
            await cluster.StartAsync(2);
            await cluster.StartAsync(3);
        }

        await page.GoAsync("cluster");
        await page.ShowsAsync("All partitions are available and in sync", ".summary");
        await page.Expect("#outage").ToBeEmptyAsync();
    }

    [Fact]
    public async Task Pages_StreamFallsSilent_SayThatTheirFiguresAreOld()
    {
        Require.All(Installed.Chromium);
        await using ConsolePage page = await console.OpenAsync("cluster");

        // The request is never answered, as by a frozen node.
        await page.Page.RouteAsync("**/v1/events", _ => { });
        await page.Page.ReloadAsync();

        await page.ShowsAsync("Node 1 does not respond", "#outage");
    }

    [Fact]
    public async Task Security_UserAndAclFromThePages_LimitTheNextLogin()
    {
        Require.All(Installed.Chromium);
        string host = $"127.0.0.1:{cluster.SparePort}";
        await using KafkaTestCluster secure = await KafkaTestCluster.StartAsync(new TestClusterOptions
        {
            Secure = true,
            Properties = new Dictionary<string, string>
            {
                ["kraftsharp.admin.listeners"] = $"http://{host}",
                ["kraftsharp.admin.tokens"] = "reader:look",
            },
        });
        await secure.CreateTopicAsync("shared");
        await secure.CreateTopicAsync("classified");
        await using ConsolePage page = await console.OpenAsync("security", host);
        await page.FillAsync("Admin token", "wrong");
        await page.ClickAsync("Use token");
        await page.ShowsAsync("The token is wrong");
        await page.FillAsync("User name", secure.Security.Admin.UserName!, "Password", secure.Security.Admin.Password!);
        await page.ClickAsync("Log in");
        await page.BeginAsync("Create user", "Name", "bob", "Password", " p=1 ");
        await page.SubmitAsync("bob", "main");
        await page.ShowsAsync("sasl.username=bob sasl.password=PASSWORD", "dialog");
        await page.ClickAsync("Done");
        await CreateServiceUserAsync(page, secure.Security.CaCertificatePem);
        await page.GoAsync("security/acls");
        await page.BeginAsync("Create ACL", "Principal", "bob", "Resource name", "shared");
        await page.SubmitAsync("User:bobALLOWREAD", "main");
        await page.BeginAsync("Create ACL", "Principal", "eve", "Permissions", "both", "Topic", "pay*", "Group", "eve");
        await page.ShowsAsync("'pay*' is a literal name", "dialog");
        await page.AuditAsync("security role");
        await page.SubmitAsync("Created 5 ACLs");
        await page.ShowsAsync("'pay*' is a literal name", "main");
        await page.AuditAsync("security acls");
        await secure.Security.CreateUserAsync("eve");
        await page.GoAsync("security/users");
        await page.BeginAsync("Remove by name", "Name", "eve");
        await page.Expect("dialog :text('keeps 5 ACLs for User:eve')").ToBeVisibleAsync();
        await page.AuditAsync("security removal");
        await page.SubmitAsync("Removed user eve: ended 1 SCRAM credential");
        await page.GoAsync("security/acls");
        await page.BeginAsync("Check access", "Principal", "bob", "Resource name", "classified");
        await page.ShowsAsync("Denied");
        await page.GoAsync("clients/quotas");
        await page.BeginAsync("Add quota", "User", "<default>", "Produce bytes/s", "1048576");
        // The value stands twice: in the line for narrow screens, and in its column.
        await page.SubmitAsync("user <default>Produce bytes/s: 1,048,576" + "1,048,576", "main");
        await page.GoAsync("security/tokens");
        await page.BeginAsync("Create token");
        await page.SubmitAsync("tokenauth", "body");
        await page.ClickAsync("Close");
        await page.BeginAsync("Expire");
        await page.SubmitAsync("No tokens", "main");

        await page.GoAsync("");
        await page.ClickAsync("Log out");
        await page.FillAsync("User name", "bob", "Password", " p=1 ");
        await page.ClickAsync("Log in");
        await page.Expect("tbody a").ToHaveTextAsync(["shared"]);
        await CheckButtonsOfReaderAsync(page, secure);
        await page.ClickAsync("Log out");
        await page.FillAsync("Admin token", "look");
        await page.ClickAsync("Use token");
        await page.GoAsync("topics");
        await Assertions.Expect(page.Button("Create topic")).ToBeDisabledAsync();
        await secure.Nodes[0].StopAsync();
    }

    /// <summary>The forms that ask for a topic are disabled until the user has their right for some topic.</summary>
    private static async Task CheckButtonsOfReaderAsync(ConsolePage page, KafkaTestCluster secure)
    {
        await Assertions.Expect(page.Button("Create topic")).ToBeDisabledAsync();
        await page.GoAsync("topics/shared");
        await page.Page.Locator(".records a").ClickAsync();
        await Assertions.Expect(page.Button("Produce again")).ToBeDisabledAsync();

        await secure.Security.CreateAclsAsync(
            new Own.AclBinding(Own.AclResourceType.Topic, "bobs", "User:bob", Own.AclOperation.All));
        await page.Page.ReloadAsync();
        await Assertions.Expect(page.Button("Produce again")).ToBeEnabledAsync();
        await page.GoAsync("topics");
        await Assertions.Expect(page.Button("Create topic")).ToBeEnabledAsync();
    }

    /// <summary>Creates a user with a generated password, and produces with the config that the page shows.</summary>
    private static async Task CreateServiceUserAsync(ConsolePage page, string authority)
    {
        await page.BeginAsync("Create user", "Name", "mailer");
        await page.SubmitAsync("Copy the password now", "body");
        await page.AuditAsync("security login");
        string properties = await page.Page.Locator("dialog pre").Nth(1).InnerTextAsync();
        await page.BeginAsync("Give permissions", "Topic", "shared", "Group", "mailer");
        await page.SubmitAsync("Created 5 ACLs");
        ProducerConfig config = new(properties.Split('\n').Select(line => line.Split('=', 2))
            .ToDictionary(pair => pair[0], pair => pair[1]))
        {
            SslCaPem = authority,
            MessageTimeoutMs = 60_000,
        };
        using IProducer<Null, string> producer = new ProducerBuilder<Null, string>(config).Build();
        await producer.ProduceAsync("shared", new() { Value = "v" });
    }
}
