using System.Text;
using KRaftSharp.Registry;
using KRaftSharp.Registry.Api;
using KRaftSharp.Registry.Rules;
using static KRaftSharp.Tests.Unit.Registry.MemoryRegistry;

namespace KRaftSharp.Tests.Unit.Registry;

public sealed class RegistryBudgetTests
{
    private const string Register = "POST /subjects/t-value/versions";
    private const string Check = "POST /compatibility/subjects/t-value/versions";

    private readonly TestBudget _budget = new();
    private MemoryRegistry _registry = new();

    [Theory]
    [InlineData(1, "")]
    [InlineData(500, "short")]
    [InlineData(20_000, "long")]
    public async Task Work_BySize_EndsInItsKindOfTurn(int fields, string turn)
    {
        Assert.Equal(200, (await SendAsync(Check, Body(Record(fields)))).Status);

        Assert.Equal(turn, _budget.Turns.LastOrDefault(""));
    }

    [Fact]
    public async Task Body_OfManySmallObjects_IsRejectedForItsTree()
    {
        _budget.MaxWorkBytes = 4 << 20;
        string objects = string.Join(',', Enumerable.Repeat("{'a':1}", 50_000));

        RegistryResponse response = await SendAsync(Check, Body("'int'", $"'x':[{objects}]"));

        Assert.Equal(413, response.Status);
        Assert.Contains("4194304 bytes", Encoding.UTF8.GetString(response.Body));
    }

    [Fact]
    public async Task TransitiveCheck_SharesItsStepsButNotItsMemory()
    {
        await _registry.ExpectAsync("NONE", "PUT /config", "{'compatibility':'NONE'}");
        for (int i = 0; i < 40; i++)
        {
            await _registry.ExpectAsync("'id'", Register, Body(Record(500, $"{i}")));
        }

        _budget.MaxWorkBytes = 4 << 20;
        await _registry.ExpectAsync("FULL", "PUT /config", "{'compatibility':'FULL_TRANSITIVE'}");

        Assert.Equal("{\"is_compatible\":true}"u8.ToArray(), (await SendAsync(Check, Body(Record(500)))).Body);
        Assert.Equal(["short", "long"], _budget.Turns);
    }

    [Fact]
    public async Task Registration_WhoseCallerLeavesDuringTheWork_StoresNothing()
    {
        using CancellationTokenSource caller = new();
        (_budget.Cancellation, _budget.BeforeLongTurn) = (caller.Token, caller.CancelAsync);

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => SendAsync(Register, Body(Record(20_000))));

        Assert.Empty(_registry.Records);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Registration_ThatRepeatsALongCheck_LetsOtherWritersPass()
    {
        _registry = new(time: TimeProvider.System);
        TaskCompletionSource repeats = new(TaskCreationOptions.RunContinuationsAsynchronously), resume = new();
        _budget.BeforeLongTurn = () =>
        {
            _budget.BeforeLongTurn = () => repeats.TrySetResult() ? resume.Task : Task.CompletedTask;
            return _registry.ExpectAsync("'id':1", "POST /subjects/a/versions", Body("'int'"));
        };
        Task<RegistryResponse> slow = SendAsync(Register, Body(Record(20_000)));
        await repeats.Task;

        await _registry.ExpectAsync("'id':2", "POST /subjects/b/versions", Body("'long'"));

        resume.SetResult();
        Assert.Equal(200, (await slow).Status);
    }

    [Theory]
    [InlineData("/schemas")]
    [InlineData("/schemas/ids/1")]
    [InlineData("/schemas/ids/1/schema")]
    public async Task LargeResponse_InSmallPieces_EqualsTheWholeAndKeepsNoCopy(string path)
    {
        string doc = string.Concat(Enumerable.Repeat("a\\n\U0001F600ü", 50_001));
        await _registry.ExpectAsync("'id':1", Register, Body(Record(1, doc)));
        await _registry.ExpectAsync("'id':2", Register, Body(Record(1)));

        List<byte[]> pieces = [.. (await SendAsync($"GET {path}")).Pieces!.Select(piece => piece.ToArray())];

        Assert.Equal((await _registry.SendAsync(new("GET", path))).Body, pieces.SelectMany(piece => piece).ToArray());
        Assert.InRange(Math.Max(_budget.Kept, pieces.Max(piece => piece.Length)), 0, 16 * 1024);
    }

    [Fact]
    public async Task State_AtItsLimit_RejectsGrowthUntilVersionsAreDeleted()
    {
        _registry = new(limits: new RegistryLimits(MaxStoredBytes: 100_000));
        string text = new('x', 30_000);
        await _registry.ExpectAsync("'id':1", Register, Body(Record(1, text)));

        await _registry.ExpectAsync("limit of 100000 bytes", Register, Body(Record(1, text + "y")));
        await _registry.ExpectAsync("limit of 100000 bytes", "PUT /config/s", $"{{'alias':'{text}'}}");
        await _registry.ExpectAsync("[1]", "DELETE /subjects/t-value");
        await _registry.ExpectAsync("[1]", "DELETE /subjects/t-value?permanent=true");

        Assert.Equal(0, _registry.Node.StoredBytes);
        await _registry.ExpectAsync("'id':2", Register, Body(Record(1, text + "y")));
    }

    [Fact]
    public async Task Cache_OfManySchemas_StaysWithinItsBytesAndServesNewDecoders()
    {
        _registry = new(limits: new RegistryLimits(MaxCachedBytes: 1 << 20));
        for (byte id = 1; id <= 20; id++)
        {
            await _registry.ExpectAsync($"'id':{id}", Register, Body(Record(100, new string('x', 10_000 + id))));
            byte[] value = [0, 0, 0, 0, id, .. new byte[100]];
            int[] checks = [0, 0];
            foreach (int search in (int[])[0, 1])
            {
                RecordDecoder decoder = await _registry.Node.CreateDecoderAsync();
                Assert.Equal(id, decoder.Decode("t", false, value, [], () => checks[search]++)!.Version);
            }

            Assert.True(checks[1] < checks[0], "the second search parses the schema again");
            Assert.InRange(_registry.Node.CachedBytes, 1, 1 << 20);
        }
    }

    [Theory]
    [InlineData(10, true)]
    [InlineData(60, false)]
    public async Task Decoder_WithMoreJsonThanTheLimit_LeavesTheBytes(byte items, bool isDecoded)
    {
        _registry = new(limits: new RegistryLimits(MaxDecodedBytes: 1000));
        await _registry.ExpectAsync("'id':1", Register, Body($"{{'type':'array','items':{Record(5)}}}"));
        byte[] value = [0, 0, 0, 0, 1, (byte)(2 * items), .. new byte[(5 * items) + 1]];

        Assert.Equal(isDecoded, (await _registry.Node.CreateDecoderAsync()).Decode("t", false, value, []) is not null);
    }

    private static string Record(int fields, string doc = "") =>
        $"{{'type':'record','name':'R','doc':'{doc}','fields':["
        + string.Join(',', Enumerable.Range(0, fields).Select(i => $"{{'name':'f{i}','type':'int'}}")) + "]}";

    private Task<RegistryResponse> SendAsync(string line, string body = "") => _registry.SendAsync(
        RequestOf(line, body) with { Budget = _budget });

    private sealed class TestBudget : IRequestBudget
    {
        public CancellationToken Cancellation { get; set; }

        public long MaxWorkBytes { get; set; } = long.MaxValue;

        public Func<Task> BeforeLongTurn { get; set; } = () => Task.CompletedTask;

        public List<string> Turns { get; } = [];

        public long Kept { get; private set; }

        public async Task<T> RunAsync<T>(Func<T> work, bool isLong)
        {
            Turns.Add(isLong ? "long" : "short");
            await (isLong ? BeforeLongTurn() : Task.CompletedTask);
            return work();
        }

        public void Spend(long steps)
        {
        }

        public void Keep(long bytes) => Kept = bytes;
    }
}
