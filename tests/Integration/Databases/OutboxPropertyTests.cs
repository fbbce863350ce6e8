using KRaftSharp.Client.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace KRaftSharp.Tests.Integration.Databases;

/// <summary>Each program is right, or is refused before anything wrong is stored. If it then says what it means, the
/// events that are sent are exactly those of its committed work.</summary>
public abstract class OutboxPropertyTests(DatabaseFixture? server, int programs) : Shop(server)
{
    [Fact]
    public async Task Events_OfRandomPrograms_AreThoseOfCommittedWork()
    {
        HasDomainEvents = true;
        IHost host = Build();
        Dictionary<string, ContextProgram> bySeed = [];
        foreach (int seed in Enumerable.Range(GeneratedValues.First(1), programs))
        {
            await using AsyncServiceScope scope = host.Services.CreateAsyncScope();
            bySeed[$"{seed}"] = new(seed, scope.ServiceProvider);
            Exception? error = await Record.ExceptionAsync(bySeed[$"{seed}"].RunAsync);
            Assert.True(
                error is null, $"KRAFTSHARP_SEED={seed}: {string.Join("; ", bySeed[$"{seed}"].Steps)}\n{error}");
        }

        int rows = await QueryAsync(db => db.Set<KafkaOutboxRow>().CountAsync());
        await host.StartAsync();

        ILookup<string, string> sent = BySeed((await Orders.WaitForAsync(rows)).Select(it => it.Value!.Split('#')[0]));
        ILookup<string, string> committed = BySeed(await QueryAsync(db => db.Items.Select(item => item.Name)
            .Concat(db.Products.Where(product => product.Buyer != null).Select(it => it.Buyer!)).ToListAsync()));
        string[] wrong =
        [
            .. from one in bySeed
               where !sent[one.Key].SequenceEqual(committed[one.Key])
               orderby one.Value.Steps.Count
               select $"KRAFTSHARP_SEED={one.Key}: {string.Join("; ", one.Value.Steps)}\n  committed "
                   + $"{string.Join(' ', committed[one.Key])}, but sent {string.Join(' ', sent[one.Key])}",
        ];
        Assert.True(wrong is [], $"{wrong.Length} programs are wrong:\n{string.Join('\n', wrong.Take(8))}");
        Assert.Contains(bySeed.Values, program => program.Steps.Contains(ContextProgram.Refused));
    }

    private static ILookup<string, string> BySeed(IEnumerable<string> names) =>
        names.Order(StringComparer.Ordinal).ToLookup(name => name.Split('-')[0]);

    public sealed class OnSqlite() : OutboxPropertyTests(null, programs: 300);

    [Trait("Category", "Slow")]
    public sealed class OnPostgres(DatabaseFixture.Postgres server)
        : OutboxPropertyTests(server, programs: 400), IClassFixture<DatabaseFixture.Postgres>;

    [Trait("Category", "Slow")]
    public sealed class OnMariaDb(DatabaseFixture.MariaDb server)
        : OutboxPropertyTests(server, programs: 100), IClassFixture<DatabaseFixture.MariaDb>;
}
