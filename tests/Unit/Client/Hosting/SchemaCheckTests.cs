using KRaftSharp.Client.Hosting;
using KRaftSharp.Client.SchemaRegistry;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace KRaftSharp.Tests.Unit.Client.Hosting;

public sealed class SchemaCheckTests
{
    [Fact]
    public async Task Registry_IsSilentThenDownThenRefusesThenAccepts_OnlyAnOutageOrASuccessIsReady()
    {
        SteppedTime time = new();
        Task registration = new TaskCompletionSource().Task;
        SchemaCheck check = new("t", () => registration, time);

        Task<HealthStatus?> first = StatusAsync();
        await time.FireNextAsync();
        Assert.Equal(HealthStatus.Unhealthy, await first);

        registration = Task.FromException(new SchemaRegistryException(0, "down", new HttpRequestException()));
        Assert.Equal(HealthStatus.Degraded, await StatusAsync());

        registration = Task.FromException(new SchemaRegistryException(409, "incompatible"));
        Assert.Equal(HealthStatus.Unhealthy, await StatusAsync());

        registration = Task.CompletedTask;
        Assert.Null(await StatusAsync());

        async Task<HealthStatus?> StatusAsync() =>
            (await check.FindProblemAsync(HealthStatus.Unhealthy, default))?.Status;
    }
}
