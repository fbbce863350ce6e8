using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace KRaftSharp.Client.Hosting;

/// <summary>Lets a client log to its host, unless its options have loggers of their own.</summary>
internal static class HostLoggers
{
    public static T Logged<T>(T options, IServiceProvider provider)
        where T : ClientOptions =>
        ReferenceEquals(options.Loggers, NullLoggerFactory.Instance)
        && provider.GetService<ILoggerFactory>() is { } loggers
            ? options with { Loggers = loggers }
            : options;
}
