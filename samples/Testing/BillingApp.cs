using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace Samples.Testing;

/// <summary>The service's database.</summary>
public interface ILedger
{
    int Total { get; }

    /// <summary>Sets the charge by the order's id, because an order can come twice.</summary>
    Task ChargeAsync(string order, int amount);
}

/// <summary>The ASP.NET host of the service, which its entry point and its tests both build.</summary>
public static class BillingApp
{
    public static WebApplication Build(ILedger ledger, params string[] args)
    {
        WebApplicationBuilder builder = WebApplication.CreateBuilder(args);
        builder.Services.AddSingleton(ledger).AddHostedService<Billing>();
        WebApplication app = builder.Build();
        app.MapGet("/total", () => ledger.Total);
        return app;
    }
}
