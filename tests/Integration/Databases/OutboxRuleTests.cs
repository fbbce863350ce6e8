using System.Text.RegularExpressions;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace KRaftSharp.Tests.Integration.Databases;

/// <summary>The outbox follows the four rules of its manual, and refuses no save and no commit.</summary>
public abstract class OutboxRuleTests(DatabaseFixture? server, int programs) : Shop(server)
{
    [Fact]
    public Task Programs_OfApplications_StoreTheEventsOfTheRules() => CheckAsync(OutboxPrograms.Ordinary);

    [Fact]
    public async Task Programs_OfRandomSteps_StoreTheEventsOfTheRules()
    {
        IHost host = await PrepareAsync();
        List<string> wrong = [];
        foreach (int seed in Enumerable.Range(GeneratedValues.First(1), programs))
        {
            (string steps, string expected) = new OutboxModel(seed).Draw();
            string stored = await RunAsync(host, steps);
            wrong.AddRange(stored == expected ? [] : [$"KRAFTSHARP_SEED={seed}: {steps} => {stored}, not {expected}"]);
        }

        Assert.True(wrong is [], string.Join('\n', wrong.OrderBy(line => line.Length).Take(8)));
    }

    private async Task CheckAsync(string table)
    {
        IHost host = await PrepareAsync();
        List<string> wrong = [];
        MatchCollection lines = Regex.Matches(table, @"([^:\n]+):\s+([^=]+) =>(.*)");
        foreach (GroupCollection line in lines.Select(match => match.Groups))
        {
            int before = OwnWarnings();
            string stored = await RunAsync(host, line[2].Value);
            string outcome = (OwnWarnings() > before ? $"{stored} warned" : stored).Trim();
            wrong.AddRange(outcome == line[3].Value.Trim() ? [] : [$"{line[0].Value}, but was {outcome}"]);
        }

        Assert.True(wrong is [], string.Join('\n', wrong));
        Assert.Equal(Regex.Count(table, "=>"), lines.Count);

        int OwnWarnings() => Warnings.Count(text => text.Contains(" for topic orders"));
    }

    private async Task<IHost> PrepareAsync()
    {
        await QueryAsync(StepProgram.TakeStoredAsync);
        return Build(StepProgram.Register);
    }

    private async Task<string> RunAsync(IHost host, string steps)
    {
        Retries = steps.Contains("retry: ");
        Exception? error;
        await using (AsyncServiceScope scope = host.Services.CreateAsyncScope())
        {
            error = await Record.ExceptionAsync(
                () => scope.ServiceProvider.GetRequiredService<StepProgram>().RunAsync(steps));
        }

        HooksOf(host).Before = _ => { };
        return $"{await QueryAsync(StepProgram.TakeStoredAsync)}{error}";
    }

    public sealed class OnSqlite() : OutboxRuleTests(null, programs: 200);

    [Trait("Category", "Slow")]
    public sealed class OnPostgres(DatabaseFixture.Postgres server)
        : OutboxRuleTests(server, programs: 400), IClassFixture<DatabaseFixture.Postgres>
    {
        [Fact]
        public Task Programs_WithATransactionScope_StoreTheEventsOfTheRules() => CheckAsync(OutboxPrograms.InScopes);
    }
}
