using System.Text.RegularExpressions;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace KRaftSharp.Tests.Integration.Databases;

/// <summary>The outbox stores the right events of each program, or refuses the program.</summary>
public abstract class OutboxRuleTests(DatabaseFixture? server) : Shop(server)
{
    [Fact]
    public Task Programs_OfApplications_StoreTheEventsOfTheRules() => CheckAsync(OutboxPrograms.Ordinary);

    private async Task CheckAsync(string table)
    {
        IHost host = await PrepareAsync();
        List<string> wrong = [];
        MatchCollection lines = Regex.Matches(table, @"([^:\n]+):\s+([^=]+) =>(.*)");
        foreach (GroupCollection line in lines.Select(match => match.Groups))
        {
            string outcome = await RunAsync(host, line[2].Value);
            wrong.AddRange(outcome == line[3].Value.Trim() ? [] : [$"{line[0].Value}, but was {outcome}"]);
        }

        Assert.True(wrong is [], string.Join('\n', wrong));
        Assert.Equal(Regex.Count(table, "=>"), lines.Count);
    }

    private async Task<IHost> PrepareAsync()
    {
        await QueryAsync(StepProgram.TakeStoredAsync);
        return Build(StepProgram.Register);
    }

    private async Task<string> RunAsync(IHost host, string steps)
    {
        Retries = steps.Contains("retry: ");
        int warnings = OwnWarnings();
        Exception? error;
        await using (AsyncServiceScope scope = host.Services.CreateAsyncScope())
        {
            error = await Record.ExceptionAsync(
                () => scope.ServiceProvider.GetRequiredService<StepProgram>().RunAsync(steps));
        }

        HooksOf(host).Before = _ => { };
        string end = error switch
        {
            null => OwnWarnings() > warnings ? "warned" : "",
            _ => StepProgram.IsRefusal(error) ? "refused" : $"{error}",
        };
        return $"{await QueryAsync(StepProgram.TakeStoredAsync)} {end}".Trim();

        int OwnWarnings() => Warnings.Count(text => text.Contains(" for topic orders"));
    }

    public sealed class OnSqlite() : OutboxRuleTests(null);

    [Trait("Category", "Slow")]
    public sealed class OnPostgres(DatabaseFixture.Postgres server)
        : OutboxRuleTests(server), IClassFixture<DatabaseFixture.Postgres>
    {
        [Fact]
        public Task Programs_WithATransactionScope_StoreTheEventsOfTheRules() => CheckAsync(OutboxPrograms.InScopes);
    }
}
