using KRaftSharp.Broker.Config;
using KRaftSharp.Broker.Formatting;
using KRaftSharp.Broker.Node;
using KRaftSharp.Broker.Security;
using KRaftSharp.Broker.Security.Authorization;
using KRaftSharp.Log.Checkpoints;
using KRaftSharp.Log.Conditions;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Protocol.Security;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Raft;
using Microsoft.Extensions.Logging.Abstractions;
using Rejection = (string Listener, string Reason);

namespace KRaftSharp.Server.Hosting;

/// <summary>A running node has read its file once, so a wrong edit or a removed keytab shows only when it cannot start
/// again. This check repeats <c>server --check</c> on the files as they are now, with the current dynamic configs, logs
/// in to a peer with them, and reports the result to the node's board. It also checks the password that the running
/// node has. Thread-safe.</summary>
/// <param name="readConfig">See <see cref="ServerServices.ReadConfig"/>.</param>
internal sealed class NextStartCheck(
    KafkaNode node, NodeSecurity running, Func<Action<string>, NodeConfig> readConfig, TrialLogin trial,
    ServerServices services) : IDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(15);

    // Shorter than the time for which another node waits for this node's sample.
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(4);

    private readonly Lock _lock = new();
    private Task _latest = Task.CompletedTask;
    private bool _isQueued;
    private bool _isAskedFor;
    private long _runningSinceMs = long.MaxValue;
    private string[] _toleratedAtJoin = [];
    private SecurityInputs? _passed;
    private ITimer? _timer;

    /// <summary>The result of the last check, as a sentence for whoever is about to restart the node. Null if it has
    /// found nothing.</summary>
    public string? Warning { get => Volatile.Read(ref field); private set => Volatile.Write(ref field, value); }

    /// <summary>Call it when the node has joined, because the check needs the current metadata.</summary>
    public void Start()
    {
        // Remember the mistakes between nodes that the running config has, and do not report them while they last. The
        // node has just joined with them, so its peers or the ACLs evidently make up for them.
        _toleratedAtJoin = [.. BetweenNodes(node.Config, running, running.RejectedLogins(node.Image))];
        _timer = services.Time.CreateTimer(_ => Queue(isAskedFor: false), null, Interval, Interval);
    }

    /// <summary>Completes when a check that began after this call has reported, or after a few seconds.</summary>
    public async Task RunNowAsync()
    {
        // A check that hangs on a disk or a name server must not delay each report of the health.
        if (_timer is not null
            && Volatile.Read(ref _runningSinceMs) > services.Time.MonotonicMs() - MaxWait.TotalMilliseconds)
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

        Volatile.Write(ref _runningSinceMs, services.Time.MonotonicMs());
        string? gone = null;

        // The peers can have renewed their stores, which this node cannot see. So an operator gets a whole check.
        SecurityInputs? before = _passed = isAskedFor ? null : _passed;

        // Trying a SCRAM password is expensive, so a check tries those of the running node at most once.
        Lazy<Rejection[]> rejected = new(() => [.. running.RejectedLogins(node.Image)]);
        string? mistake = await FindMistakeAsync(rejected, path => gone ??= path);
        string? cause = mistake is null ? null : $"The next start would fail: {mistake}";
        _passed = mistake is null ? _passed : null;
        if (_passed is null || !ReferenceEquals(_passed, before))
        {
            ReportRunningPassword(rejected.Value);
        }

        Volatile.Write(ref _runningSinceMs, long.MaxValue);

        // A deleted file gives only this warning, and no health finding. Some launchers delete a generated config or a
        // secret after each start, and their nodes must be able to be Green.
        Warning = cause ?? (gone is null ? null : $"The next start needs {gone}, which has been deleted");

        // A regular check can meet a file that is half written, so its failure counts only if the next one fails too.
        node.Conditions.Report(
            FailureCodes.RestartWouldFail, $"{node.Config.NodeId}",
            cause is null ? null : new(cause) { PatienceMs = isAskedFor ? 0 : null });
    }

    // A node keeps the password of its start, even after its files have been corrected.
    private void ReportRunningPassword(Rejection[] rejected)
    {
        string[] failing = [.. from one in rejected where !_toleratedAtJoin.Contains(one.Reason) select one.Listener];
        foreach (string listener in new[] { node.Config.ControllerListenerNames[0], node.Config.InterBrokerListener })
        {
            node.Conditions.Report(FailureCodes.NodePassword, listener, failing.Contains(listener)
                ? new($"New connections to listener {listener} fail, because the node's user has been changed or "
                    + "deleted since its start")
                : null);
        }
    }

    private async Task<string?> FindMistakeAsync(Lazy<Rejection[]> rejected, Action<string> onDeleted)
    {
        try
        {
            NodeConfig next = readConfig(onDeleted);
            SecurityInputs now = new(next, RememberedMetadata.Resolve(node.Image, next), node.Quorum.Voters);
            return InDirectories(next).Concat(StartBlocks.InMetadata(next, now.Image)).FirstOrDefault()
                ?? FindChangedVoters(next)
                ?? (_passed?.AreStill(now, services.Time.GetUtcNow()) == true
                    ? null
                    : await InSecurityAsync(now, rejected.Value));
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            return error.Message; // a start would end with the same exception
        }
    }

    private async Task<string?> InSecurityAsync(SecurityInputs now, Rejection[] rejectedRunning)
    {
        // A tolerated mistake that has ended counts if it returns. For example, a dedicated controller can join before
        // it has loaded its users, so its password only seems wrong at first.
        _toleratedAtJoin = [.. _toleratedAtJoin.Where(BetweenNodes(node.Config, running, rejectedRunning).Contains)];
        using NodeSecurity security = KeyStores.NoteFiles(now.Files, () =>
        {
            NodeSecurity built = CheckedConfig.Try(now.Config, now.Image, isBesideNode: true, static _ => { }).Security;
            built.RequireKeyFiles();
            return built;
        });
        now.Expiry = security.Renewal.Ends().Where(one => one.End > services.Time.GetUtcNow())
            .Min(one => (DateTimeOffset?)one.End);
        string? mistake = BetweenNodes(now.Config, security, security.RejectedLogins(now.Image))
            .Except(_toleratedAtJoin).FirstOrDefault();

        // The running peers are asked first, because the remedy for their denial has more steps than an edit.
        (mistake, bool isCertain) = mistake is null ? await trial.RunAsync(now.Config, security) : (mistake, true);
        _passed = isCertain ? now : null;
        return mistake ?? FindDeniedVotes(now.Config, security) ?? FindOwnDenial(now.Config, security);
    }

    private static IEnumerable<string> BetweenNodes(
        NodeConfig config, NodeSecurity security, IEnumerable<Rejection> rejected) =>
        rejected.Select(static one => one.Reason).Concat(ServerCheck.ToleratedMistakes(config, security));

    private string? FindChangedVoters(NodeConfig next) => next.IsController && node.Quorum.KRaftVersion == 0
        ? StaticVoterChange.Refusal(
            next.NodeId, VoterSet.FromEndpoints(node.Config.Voters), VoterSet.FromEndpoints(next.Voters))
        : null;

    /// <summary>Finds the mistake that controllers would deny each other's votes. A controller that starts serves only
    /// super users until a leader has confirmed its ACLs. If the nodes are no super users, a rolling restart works,
    /// because there is always a leader, but a start of all controllers does not.</summary>
    private string? FindDeniedVotes(NodeConfig next, NodeSecurity security)
    {
        AuthorizerOptions authorizer = AuthorizerOptions.From(next);
        if (!authorizer.IsEnabled || !next.IsController || node.Quorum.Voters.All.Count < 2)
        {
            return null;
        }

        string? principal = security.ControllerPrincipal;
        return (principal is null ? authorizer.SuperUsers.Count > 0 : authorizer.SuperUsers.Contains(principal))
            ? null
            : "if all controllers start together, they deny each other's votes, because they know no ACLs until they "
                + $"have a leader. Add {principal ?? "the nodes' principal"} to {OwnConfigs.SuperUsers} on each";
    }

    /// <summary>Finds the mistake that a controller would deny its own registration, or that of the broker in its
    /// process. A single voter has no peer whose denial would show that.</summary>
    private string? FindOwnDenial(NodeConfig next, NodeSecurity security)
    {
        Authorizer authorizer = new(AuthorizerOptions.From(next), () => node.Image, _ => true, NullLogger.Instance);
        return next.IsController && running.ControllerPrincipal is { } before
            && security.ControllerPrincipal is { } after
            && node.Authorizer.MayActAsNodeSomewhere(before) && !authorizer.MayActAsNodeSomewhere(after)
            ? $"the node's own controller would deny CLUSTER_ACTION to {after}. Add it to {OwnConfigs.SuperUsers}"
            : null;
    }

    // Listing thousands of partitions at each check would be wasteful. So check the directories only if the node's id,
    // roles or directories have changed, or a directory lacks its meta.properties. An offline directory is no reason,
    // because it has a health finding of its own.
    private List<string> InDirectories(NodeConfig next) =>
        Placement(next) != Placement(node.Config) || (!IsFormatted(next) && node.Disks.All(static one => one.IsOnline))
            ? StartBlocks.InDirectories(services.Storage, next)
            : [];

    private bool IsFormatted(NodeConfig next) => next.LogDirectories.Append(next.MetadataDirectory)
        .All(directory => services.Storage.FileExists($"{directory}/{MetaProperties.FileName}"));

    private static (int, bool, bool, string, string) Placement(NodeConfig config) =>
        (config.NodeId, config.IsBroker, config.IsController, config.MetadataDirectory,
            string.Join(',', config.LogDirectories));
}
