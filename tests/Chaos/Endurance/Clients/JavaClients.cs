using System.Diagnostics;

namespace KRaftSharp.Chaos.Endurance.Clients;

/// <summary>The application that uses Apache Kafka's Java client.</summary>
internal sealed class JavaClients(ClientServices services, string classPath)
{
    /// <summary>Runs JavaCopier.java, and kills it when <paramref name="kill"/> is cancelled.</summary>
    public async Task CopyAsync(string input, string output, CancellationToken kill)
    {
        string source = Path.Combine(AppContext.BaseDirectory, "Endurance", "Clients", "JavaCopier.java");
        string log = Path.Combine(services.Report, "java-copier.log");
        using Process copier = Cluster.Shell.Start(
            log, "java", "-Xmx256M", "-XX:TieredStopAtLevel=1", "-cp", classPath, source, services.Bootstrap,
            services.CaFile, input, output);
        await using (kill.Register(copier.Kill))
        {
            await copier.WaitForExitAsync(CancellationToken.None);
        }

        if (!kill.IsCancellationRequested)
        {
            services.OnError("java-copier", $"exited with {copier.ExitCode}: see {log}");
        }
    }
}
