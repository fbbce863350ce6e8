using Xunit.Runner.Common;
using Xunit.Sdk;

namespace KRaftSharp.Tests.Running;

/// <summary>Registers <see cref="ResultLines"/> as the runner's option <c>-reporter lines</c>.</summary>
public sealed class LineReporter : IRunnerReporter
{
    public bool CanBeEnvironmentallyEnabled => false;

    public string Description => "one line for each event, for scripts/test.sh";

    public bool ForceNoLogo => true;

    public bool IsEnvironmentallyEnabled => false;

    public string RunnerSwitch => "lines";

    public ValueTask<IRunnerReporterMessageHandler> CreateMessageHandler(
        IRunnerLogger logger, IMessageSink? diagnosticMessageSink) => new(new ResultLines(logger.LogRaw));
}
