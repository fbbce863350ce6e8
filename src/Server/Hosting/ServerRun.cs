using System.Runtime.InteropServices;
using System.Text;
using KRaftSharp.Broker;
using KRaftSharp.Broker.Config;
using KRaftSharp.Broker.Network.Scheduling;
using KRaftSharp.Protocol.Connections;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Raft;
using KRaftSharp.Tiering.Stores;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Server.Hosting;

/// <summary>Runs a server as a process, from startup to a termination signal.</summary>
public static class ServerRun
{
    private const int Failed = 1;
    private const int Faulted = 70;
    private const int MinThreads = 16;

    // The default encoding of a StreamWriter throws on a lone surrogate.
    private static readonly UTF8Encoding Utf8 = new(encoderShouldEmitUTF8Identifier: false);

    /// <summary>Returns the process's exit code.</summary>
    /// <param name="stores">Opens the store of tiered storage. By default only folders can be opened.</param>
    /// <param name="configFile">The file of the config. The faults of a <c>dev</c> cluster lie beside it.</param>
    /// <param name="readConfig">Reads the config again, to check that the node could restart.</param>
    public static async Task<int> RunAsync(
        NodeConfig config, LogLevel level, bool usesBothLoopbacks = false, StoreFactory? stores = null,
        string? configFile = null, Func<Action<string>, NodeConfig>? readConfig = null)
    {
        // Writes block when the page cache has too many dirty pages. Spare threads keep other work running.
        RaiseMinThreads(Math.Max(MinThreads, 2 * Environment.ProcessorCount));
        using ThreadWatch threads = new();
        StreamWriter output = new(Console.OpenStandardOutput(), Utf8);
        LogLevels levels = new(level);
        using LineLoggerFactory loggers = new(output, levels, TimeProvider.System, isQueued: true)
        {
            Format = LineLoggerFactory.FormatOf(config.GetString(OwnConfigs.LoggingFormat)),
            IsForJournal = Journal.Reads(1),
        };
        AppDomain.CurrentDomain.UnhandledException += (_, _) => loggers.Drain();
        ILogger logger = loggers.CreateLogger(HostingLogMessages.LoggerName);
        if (!OperatingSystem.IsWindows() && threads.WhyNotInline is { } reason)
        {
            HostingLogMessages.NotInline(logger, reason);
        }

        WarnOfMemoryVolumes(logger, config, configFile);
        ServiceNotifier service = new(Environment.GetEnvironmentVariable("NOTIFY_SOCKET"), logger);
        using StopSignals stop = new();
        using PosixSignalRegistration quit = IgnoreQuit(logger);
        NodeMark.Show(config);
        try
        {
            KafkaServer? server = null;
            ServerServices services = DevFaults.AddTo(
                ServerServices.None with { Stores = stores ?? new(), ReadConfig = readConfig }, config, configFile,
                () => server!.Node.Image);
            server = new(config, loggers, error => ExitOnFatalError(loggers, config.NodeId, error), levels, services)
            {
                UsesBothLoopbacks = usesBothLoopbacks,
            };
            HideExistingFiles(logger, config);
            Task start = server.StartAsync();
            if (await Task.WhenAny(start, stop.Received) == start)
            {
                if (start.Exception?.InnerException is { } refused && IsRefusal(refused))
                {
                    await CloseAfterFailedStartAsync(server);
                    BrokerLogMessages.StartFailed(logger, refused.Message);
                    return Failed;
                }

                await start;
                LogStarted(logger, server);
                service.Ready();
                NodeMark.ShowStarted();
            }

            BrokerLogMessages.ServerStopping(logger, config.NodeId, await stop.Received);
            service.Stopping();
            await server.DisposeAsync();
            BrokerLogMessages.ServerStopped(logger, config.NodeId);
            return 0;
        }
        catch (Exception error) when (error is NodeConfigException or Log.Storage.StorageException)
        {
            BrokerLogMessages.StartFailed(logger, error.Message);
            return Failed;
        }
        catch (Exception error) when (loggers.IsJson)
        {
            // Log the error here as JSON, because the caller would print it as plain text.
            BrokerLogMessages.FatalError(logger, config.NodeId, error.GetType().Name, error);
            return Failed;
        }
    }

    /// <summary>Never lowers the minimum: its default is the number of processors, which can be higher.</summary>
    internal static void RaiseMinThreads(int count)
    {
        ThreadPool.GetMinThreads(out int workers, out int completions);
        ThreadPool.SetMinThreads(Math.Max(workers, count), Math.Max(completions, count));
    }

    private static void WarnOfMemoryVolumes(ILogger logger, NodeConfig config, string? configFile)
    {
        foreach (string warning in DevFaults.IsOfLocalCluster(configFile) ? [] : MemoryVolumes.Warnings(config))
        {
            HostingLogMessages.ConfigWarning(logger, warning);
        }
    }

    private static void HideExistingFiles(ILogger logger, NodeConfig config)
    {
        foreach (string directory in config.LogDirectories.Union([config.MetadataDirectory]))
        {
            if (FileRights.HideExisting(directory) is { } cause)
            {
                HostingLogMessages.ConfigWarning(logger, $"other users may be able to read the data in {directory}: "
                    + $"{cause} Run 'chmod -R o= {directory}' as the owner of the files");
            }
        }
    }

    // Operators send SIGQUIT to Kafka for a thread dump. By default it would kill this process.
    private static PosixSignalRegistration IgnoreQuit(ILogger logger) =>
        PosixSignalRegistration.Create(PosixSignal.SIGQUIT, context =>
        {
            context.Cancel = true;
            HostingLogMessages.QuitIgnored(logger);
        });

    private static void LogStarted(ILogger logger, KafkaServer server)
    {
        NodeConfig config = server.Node.Config;
        if (config.IsBroker)
        {
            // Testcontainers waits for this text.
            HostingLogMessages.BrokerRunning(logger, config.NodeId);
        }

        string addresses = string.Join(", ", (config.IsBroker ? config.AdvertisedListeners : config.Listeners)
            .Where(listener => config.IsControllerListener(listener.Name) != config.IsBroker)
            .Select(static listener => $"{HostText.Bracket(listener.Host)}:{listener.Port} ({listener.Name})")
            .Concat(server.AdminAddresses.Select(static url => $"{url} (console)")));
        BrokerLogMessages.ServerStarted(logger, config.NodeId);
        HostingLogMessages.Serving(logger, config.NodeId, addresses);
    }

    // True for an error whose message tells an operator what to do. It is logged without a stack trace, which would
    // hide that message.
    private static bool IsRefusal(Exception error) => error is NodeConfigException or HistoryConflictException;

    // Shut the node down, because logs that were closed need no recovery at the next start. The wait is limited,
    // because the process must end even if closing fails or hangs.
    private static async Task CloseAfterFailedStartAsync(KafkaServer server) =>
        await Task.WhenAny(server.DisposeAsync().AsTask(), Task.Delay(TimeSpan.FromSeconds(30)));

    /// <summary>Exits after a fatal error, so that the node serves no wrong data. It waits only for the last lines of
    /// the server log.</summary>
    private static void ExitOnFatalError(LineLoggerFactory loggers, int nodeId, Exception error)
    {
        ILogger logger = loggers.CreateLogger(HostingLogMessages.LoggerName);
        if (IsRefusal(error))
        {
            BrokerLogMessages.ServerExiting(logger, nodeId, error.Message);
            loggers.Drain();
            Environment.Exit(Failed);
        }

        BrokerLogMessages.FatalError(logger, nodeId, error.GetType().Name, error);
        BrokerLogMessages.ServerExiting(
            logger, nodeId, error is InvariantViolationException ? error.Message : error.ToString());
        loggers.Drain();
        Environment.Exit(Faulted);
    }
}
