using System.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace KRaftSharp.Testing.Services;

/// <summary>Notices that a .NET host stops for the exception of a background service. Thread-safe.</summary>
/// <remarks>Such an exception would end a real process. But a test's service that starts the host and then waits for
/// its own token, as with <c>WebApplicationFactory</c>, would never return. This class finds the hosts by their
/// diagnostic event <c>HostBuilt</c>, as that factory does.</remarks>
internal sealed class HostWatch : IObserver<DiagnosticListener>, IObserver<KeyValuePair<string, object?>>
{
    private static readonly AsyncLocal<Action<Exception>?> Failed = new();

    static HostWatch() => DiagnosticListener.AllListeners.Subscribe(new HostWatch());

    /// <summary>Watches the hosts that the caller's asynchronous flow builds from now on.</summary>
    public static void Begin(Action<Exception> failed) => Failed.Value = failed;

    public void OnNext(DiagnosticListener value)
    {
        if (value.Name == "Microsoft.Extensions.Hosting" && Failed.Value is not null)
        {
            value.Subscribe(this); // each build has a listener of its own, and disposes it
        }
    }

    public void OnNext(KeyValuePair<string, object?> value)
    {
        if (value is { Key: "HostBuilt", Value: IHost host } && Failed.Value is { } failed)
        {
            host.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping.Register(() =>
            {
                if (FailureOf(host) is { } failure)
                {
                    failed(failure);
                }
            });
        }
    }

    public void OnCompleted()
    {
    }

    public void OnError(Exception error)
    {
    }

    private static Exception? FailureOf(IHost host) => host.Services.GetServices<IHostedService>()
        .Select(static service => (service as BackgroundService)?.ExecuteTask?.Exception?.InnerException)
        .FirstOrDefault(static failure => failure is not null);
}
