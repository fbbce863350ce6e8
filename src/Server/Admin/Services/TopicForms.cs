using KRaftSharp.Operations;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Quorum.Acls;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Topics;
using KRaftSharp.Server.Admin.Budget;
using KRaftSharp.Server.Admin.Http;

namespace KRaftSharp.Server.Admin.Services;

/// <summary>Collects the facts for a <see cref="TopicForm"/> on a node, as far as the caller may see them. Thread-safe.
/// </summary>
internal sealed class TopicForms(AdminServices services)
{
    private const int MaxKeptTopics = 1000;
    private static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(15);

    // A program may send one request for each record, and must not pay for a read each time.
    private static readonly TimeSpan KeepTime = TimeSpan.FromSeconds(10);

    private readonly Dictionary<Uuid, (long Since, Task<NewestRecords> Records)> _kept = [];

    public bool MayReadSchemas(AdminCall call) => services.Image.Topics.ByName.ContainsKey(SchemasTopic.Name)
        && call.Caller.Allows(AclOperation.Read, AclResourceType.Topic, SchemasTopic.Name);

    public async ValueTask<TopicForm> DecideAsync(AdminCall call, string topic, bool isKey, NewestRecords newest)
    {
        var subject = MayReadSchemas(call) ? await services.Registry.Api.SubjectOfAsync(topic, isKey) : null;
        SchemaValidation? validation = call.Caller.MaySeeValidationOf(topic)
            ? SchemaValidation.Of(services.Registry.ConfigsOf(topic))
            : null;
        return new TopicForm(topic, isKey, subject?.Subject).Decide(validation, subject?.Type == "JSON", newest);
    }

    /// <summary>Returns no records if the caller may not read them, or if that takes too long.</summary>
    /// <param name="isFresh">False if records that were read a few seconds ago are good enough.</param>
    public Task<NewestRecords> NewestAsync(AdminCall call, TopicImage topic, bool isFresh)
    {
        if (!call.Caller.Allows(AclOperation.Read, AclResourceType.Topic, topic.Name))
        {
            return Task.FromResult(new NewestRecords());
        }

        lock (_kept)
        {
            if (!isFresh && _kept.TryGetValue(topic.Id, out var kept)
                && services.Time.GetElapsedTime(kept.Since) < KeepTime)
            {
                return kept.Records;
            }

            if (_kept.Count >= MaxKeptTopics)
            {
                _kept.Clear();
            }

            object owner = call.Budget.Key.Owner;
            Task<NewestRecords> records = Task.Run(() => TryReadAsync(topic, owner, ReadTimeout));
            _kept[topic.Id] = (services.Time.GetTimestamp(), records);
            return records;
        }
    }

    /// <summary>Reads again, and waits longer, for a caller whose quick look has missed what it needs.</summary>
    public Task<NewestRecords> ReadPatientlyAsync(AdminCall call, TopicImage topic) =>
        TryReadAsync(topic, call.Budget.Key.Owner, Patience);

    private async Task<NewestRecords> TryReadAsync(TopicImage topic, object owner, TimeSpan timeout)
    {
        using CancellationTokenSource deadline = new(timeout, services.Time);
        using RequestBudget budget = new(services.Budget, new(owner, "forms of the newest records"), deadline.Token);
        using IDisposable asNode = AdminCaller.AsNode();
        try
        {
            return await ReadAsync(topic, budget).WaitAsync(deadline.Token);
        }
        catch (Exception error) when (error is OperationCanceledException or AdminHttpException or BudgetException)
        {
            return new() { IsPartial = true };
        }
    }

    private async Task<NewestRecords> ReadAsync(TopicImage topic, RequestBudget budget)
    {
        var ranges = await services.Offsets.RangesAsync(
            [.. topic.Partitions.Where(one => one.Value.HasLeader).Select(one => (topic.Name, one.Key))]);
        var logs = ranges.Select(
            one => new LogRange(one.Key.Item2, one.Value.Start ?? long.MaxValue, one.Value.End ?? 0));
        NewestRecords found = await NewestRecords.ReadAsync(logs, FetchAsync);
        found.IsPartial = ranges.Values.Count(range => range is (not null, not null)) < topic.Partitions.Count;
        return found;

        Task FetchAsync(NewestRecords newest, int partition, long start, long end)
        {
            return services.Records.ReadAsync(
                budget, new(topic.Name, partition), start, onlyCommitted: false, Visit, NewestRecords.FetchBytes);

            bool Visit(in RecordView record, int leaderEpoch)
            {
                if (record.Offset >= end)
                {
                    return false;
                }

                newest.Add(record);
                return true;
            }
        }
    }
}
