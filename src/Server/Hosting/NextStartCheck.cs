using KRaftSharp.Broker.Config;
using KRaftSharp.Broker.Formatting;
using KRaftSharp.Broker.Node;
using KRaftSharp.Broker.Security;
using KRaftSharp.Log.Conditions;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Server.Hosting;

/// <summary>A running node has read its file once, so a wrong edit or a removed keytab shows only when it cannot start
/// again. This check repeats <c>server --check</c> on the files as they are now, with the current dynamic configs, and
/// reports the result to the node's board. Thread-safe.</summary>
/// <param name="readConfig">Reads the config as the next start would.</param>
internal sealed class NextStartCheck(
    KafkaNode node, NodeSecurity running, Func<NodeConfig> readConfig, ServerServices services) : IDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(15);

    // Shorter than the time for which another node waits for this node's sample.
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(4);

    private readonly Lock _lock = new();
    private Task _latest = Task.CompletedTask;
    private bool _isQueued;
    private bool _isAskedFor;
    private ITimer? _timer;

    /// <summary>Call it when the node has joined, because the check needs the current metadata.</summary>
    public void Start() => _timer = services.Time.CreateTimer(_ => Queue(isAskedFor: false), null, Interval, Interval);

    /// <summary>Completes when a check that began after this call has reported, or after a few seconds.</summary>
    public async Task RunNowAsync()
    {
        if (_timer is not null)
        {
            await Queue(isAskedFor: true).WaitAsync(MaxWait, services.Time)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    public void Dispose() => _timer?.Dispose();

    // One check runs at a time and one more waits, so a hanging file system holds only one thread.
    private Task Queue(bool isAskedFor)
    {
        lock (_lock)
        {
            _isAskedFor |= isAskedFor;
            _latest = _isQueued ? _latest : RunAfterAsync(_latest);
            _isQueued = true;
            return _latest;
        }
    }

    private async Task RunAfterAsync(Task previous)
    {
        await previous.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        bool isAskedFor;
        lock (_lock)
        {
            (isAskedFor, _isAskedFor, _isQueued) = (_isAskedFor, false, false);
        }

        // A regular check can meet a file that is half written, so its failure counts only if the next one fails too.
        node.Conditions.Report(FailureCodes.RestartWouldFail, $"{node.Config.NodeId}", FindMistake() is { } mistake
            ? new($"The next start would fail: {mistake}") { PatienceMs = isAskedFor ? 0 : null }
            : null);
    }

    private string? FindMistake()
    {
        try
        {
            NodeConfig next = readConfig();
            MetadataImage image = RememberedMetadata.Resolve(node.Image, next);
            using NodeSecurity security = CheckedConfig.Try(next, image, isBesideNode: true, static _ => { }).Security;

            // What the running node has too does not stop a start, and its cluster evidently makes up for it.
            return InDirectories(next).Concat(StartBlocks.InMetadata(next, image))
                .Concat(security.RejectedLogins(image))
                .Concat(ServerCheck.ToleratedMistakes(next, security)
                    .Except(ServerCheck.ToleratedMistakes(node.Config, running)))
                .FirstOrDefault();
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            return error.Message; // a start would end with the same exception
        }
    }

    // The directories in use have checks of their own, and listing thousands of partitions each time would be wasteful.
    private List<string> InDirectories(NodeConfig next) =>
        Placement(next) == Placement(node.Config) ? [] : StartBlocks.InDirectories(services.Storage, next);

    private static (int, bool, bool, string, string) Placement(NodeConfig config) =>
        (config.NodeId, config.IsBroker, config.IsController, config.MetadataDirectory,
            string.Join(',', config.LogDirectories));
}
