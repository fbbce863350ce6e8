using System.Globalization;
using System.Text;
using KRaftSharp.Chaos.Cluster;
using KRaftSharp.Chaos.Load;
using KRaftSharp.Client;

namespace KRaftSharp.Chaos.Faults;

/// <summary>Damages files of one node at a time, times the repair, and reads the repaired replicas.</summary>
/// <param name="busy">The folders of the partitions that are under load.</param>
internal sealed class DamageRounds(ChaosCluster cluster, ChaosOptions options, string[] busy, Action<string> say)
{
    private const int RepairLimitMs = 90_000;
    private readonly StoredTopics _stored = new(cluster.Bootstrap);
    private readonly HashSet<string> _damagedFolders = [];
    private readonly List<string> _lines = [];
    private readonly HashSet<(string Topic, string Key)> _lost = [];

    public Task PrepareAsync(CancellationToken cancellation) => _stored.WriteAsync(
        topic => cluster.Nodes.ToList().ForEach(
            node => DamagedFiles.Copy(node.FolderOf($"{topic}-0"), CopyOf(node, $"{topic}-0"))),
        cancellation);

    /// <inheritdoc cref="StoredTopics.DeleteKeysAsync"/>
    public Task OutlastTombstonesAsync(CancellationToken cancellation) => _stored.DeleteKeysAsync(cancellation);

    /// <summary>Damages one file of each topic. Starts the node if it is stopped.</summary>
    public async Task RunAsync(ChaosNode node, string situation, Random random, CancellationToken cancellation)
    {
        string[] partitions = [busy[random.Next(busy.Length)], .. _stored.Names.Select(topic => $"{topic}-0")];
        string[] folders = Array.ConvertAll(partitions, node.FolderOf);
        _damagedFolders.UnionWith(folders);
        string[] damage = Array.ConvertAll(partitions, partition =>
            (Directory.Exists(CopyOf(node, partition)) && random.Next(3) == 0
                ? DamagedFiles.PutBack(node.FolderOf(partition), CopyOf(node, partition), random)
                : null)
            ?? DamagedFiles.DamageOne(node.Disk, node.FolderOf(partition), random));
        Array.ForEach(damage, what => say($"  {what}"));
        string round = $"node {node.Id}, {situation}, at {cluster.NowMs / 1000.0:F1} s";
        long? repairMs = await TimeRepairAsync(node, cancellation);
        string result = repairMs is null
            ? $"not repaired within {RepairLimitMs / 1000} s"
            : $"repaired after {repairMs / 1000.0:F1} s";
        say($"  {round}: {result}");
        _lines.AddRange([$"  {round}: {result}", .. damage.Select(what => $"    {what}")]);
        if (repairMs is null)
        {
            cluster.Errors.Add($"{round}: {result}");
            return;
        }

        foreach (string topic in _stored.Names)
        {
            if (await FindLossAsync(topic, node, cancellation) is { } loss)
            {
                cluster.Errors.Add($"{round}: {topic} {loss}");
            }
        }
    }

    /// <summary>Returns the lines of the log output that report damage in a folder that has had none.</summary>
    public IEnumerable<string> FalseAlarms() =>
        from node in cluster.Nodes
        from line in File.ReadLines(node.LogFile)
        where line.Contains("is corrupt at offsets", StringComparison.Ordinal)
            || line.Contains("has been rebuilt", StringComparison.Ordinal)
            || line.Contains("may differ from", StringComparison.Ordinal)
        where !_damagedFolders.Any(folder => line.Contains(folder + "/", StringComparison.Ordinal)
            || line.Contains(folder + " ", StringComparison.Ordinal))
        select $"false alarm on node {node.Id}: {line}";

    public void Describe(StringBuilder text)
    {
        if (_lines.Count > 0)
        {
            text.AppendLine("damaged files, and the time from the damage to a Green cluster:");
            _lines.ForEach(line => text.AppendLine(line));
            text.AppendLine(CultureInfo.InvariantCulture,
                $"records that a repaired node lacked: {_lost.Count} of {_stored.RecordCount} "
                + $"in {string.Join(", ", _stored.Names)}");
        }
    }

    private string CopyOf(ChaosNode node, string partition) =>
        Path.Combine(options.Data, "older", $"{node.Id}", partition);

    /// <summary>Returns the time until the last Green before a check that finds no damage, or null.</summary>
    private async Task<long?> TimeRepairAsync(ChaosNode node, CancellationToken cancellation)
    {
        long fromMs = cluster.NowMs;
        for (bool isChecked = false; cluster.NowMs - fromMs < RepairLimitMs; await Task.Delay(200, cancellation))
        {
            if (!node.IsRunning)
            {
                node.Start();
            }

            if (await cluster.OverviewAsync(node, cancellation) is not { IsGreen: true })
            {
                continue;
            }

            // The first check can succeed by rebuilding indexes, which is a part of the repair.
            long greenMs = cluster.NowMs;
            if (await Task.Run(Verify, cancellation))
            {
                return (isChecked ? greenMs : cluster.NowMs) - fromMs;
            }

            isChecked = true;
        }

        return null;

        bool Verify() => Shell.Try([.. options.Tool, "partitions", "verify", "-b", cluster.Bootstrap]);
    }

    private async Task<string?> FindLossAsync(string topic, ChaosNode node, CancellationToken cancellation)
    {
        try
        {
            (string[] lost, int aborted) = await _stored.CompareAsync(topic, node.Id, cancellation);
            _lost.UnionWith(lost.Select(key => (topic, key)));
            return lost.Length + aborted == 0
                ? null
                : $"lacks {lost.Length} records, and shows {aborted} aborted or deleted ones";
        }
        catch (Exception error) when (error is KafkaException or OperationCanceledException
            && !cancellation.IsCancellationRequested)
        {
            return $"cannot be read from this node: {error.Message}";
        }
    }
}
