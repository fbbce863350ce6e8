using KRaftSharp.Cli.Records.Produce.Options;
using KRaftSharp.Cli.Records.Schemas;
using KRaftSharp.Cli.Subjects;
using KRaftSharp.Client.Producer;
using KRaftSharp.Client.SchemaRegistry;
using KRaftSharp.Operations;
using KRaftSharp.Server.SchemaRegistry;

namespace KRaftSharp.Cli.Records.Produce.Target;

/// <summary>Applies the topic's <see cref="TopicForm"/> to the records of <c>produce</c>.</summary>
/// <remarks>A form that the user has chosen gets at most a warning, for which no record waits. Any other record waits
/// for the topic's newest records and its subject, and is refused if they contradict its form, or if an outage
/// hides them.</remarks>
internal sealed class ProducedForms(
    ToolContext context, ProduceRequest request, ProducedTopic topic, RemoteSchemas schemas,
    CancellationToken cancellation)
{
    private static readonly TimeSpan ShortWait = TimeSpan.FromMilliseconds(700);

    // Null for a topic that this command creates, so that its own records are no evidence.
    private readonly RemoteForms? _remote = topic.Remote;
    private readonly bool _isDenied = topic is { Remote: null, IsMissing: false };
    private readonly Dictionary<bool, TopicSubject> _subjects = [];
    private readonly bool[] _isChecked = new bool[4];

    // The warnings run one after the other, and before any other use of the registry.
    private Task _warnings = Task.CompletedTask;

    private TimeSpan Patience => context.HasTimeout ? context.DetailTimeout : ShortWait;

    /// <summary>Returns the newest records for a check that must be made before the write.</summary>
    /// <param name="remedy">The options that replace the check.</param>
    /// <exception cref="ToolException">The records or the settings could not be read in time.</exception>
    public async Task<NewestRecords> RequireNewestAsync(bool isKey, string remedy)
    {
        if (_remote is not null && !await _remote.TryCompleteAsync(isKey))
        {
            throw new ToolException(
                $"the {(_remote.AreConfigsLate ? "settings" : "newest records")} of topic '{request.Topic}' could not "
                + $"be read in time, so it is unknown whether the {(isKey ? "keys" : "values")} fit it",
                $"--timeout-ms waits longer, and 'kraftsharp topics describe {request.Topic}' shows a partition "
                + $"without a leader. To write without this check, {remedy}");
        }

        return await NewestAsync();
    }

    public async Task<TopicSubject> SubjectAsync(bool isKey)
    {
        if (!_subjects.TryGetValue(isKey, out TopicSubject subject))
        {
            subject = _isDenied ? new("", IsKnown: true, Type: null) : await schemas.SubjectAsync(request.Topic, isKey);
            _subjects[isKey] = subject;
        }

        return subject;
    }

    /// <summary>If nothing shows the topic's form yet, waits for a subject that an outage has hidden.</summary>
    /// <exception cref="ToolException">The outage lasts.</exception>
    public async Task RequireSubjectAsync(bool isKey, string remedy)
    {
        if ((await FindAsync(isKey)).Form is not null)
        {
            return;
        }

        Dictionary<string, string?> configs = _remote is null ? [] : await _remote.Configs;
        var rule = LocalRegistry.RuleOf(request.Topic, isKey, configs!);
        _subjects[isKey] = await schemas.CompleteAsync(await SubjectAsync(isKey), rule)
            ?? throw new ToolException(
                $"the schema registry gave no answer, so it is unknown whether the {(isKey ? "keys" : "values")} of "
                + $"topic '{request.Topic}' need a schema",
                $"--registry gives its address, and --timeout-ms waits longer. To write without this check, {remedy}");
    }

    /// <summary>True if one of the topic's newest values is not empty.</summary>
    public async Task<bool> HasValuesAsync() => (await NewestAsync()).FormsOf(isKey: false).Count > 0;

    public async Task<TopicForm> FindAsync(bool isKey) => await DecideAsync(isKey, await NewestAsync());

    /// <summary>Returns null unless the topic refuses a part without a schema id.</summary>
    public async Task<TopicForm?> DemandedAsync(bool isKey) =>
        TopicForm.IsEnforced(topic.Limits?.Validation, isKey)
        && await DecideAsync(isKey, new()) is { DemandsId: true } form ? form : null;

    /// <summary>Checks the first key and value with a schema id, and the first without one.</summary>
    /// <exception cref="ToolException">The topic has another form, and the user has chosen none.</exception>
    public async ValueTask CheckAsync(ProducerRecord record)
    {
        if (IsFirst(record.Value, record, isKey: false))
        {
            await CheckAsync(isKey: false, RecordInput.FormOf(record.Value, record.Headers, isKey: false));
            if (request is { Format: null, IsWhole: false })
            {
                await RefuseArrayAsync(record.Value.GetValueOrDefault());
                await RefuseBrokenObjectAsync(record.Value.GetValueOrDefault());
            }
        }

        if (IsFirst(record.Key, record, isKey: true))
        {
            await CheckAsync(isKey: true, RecordInput.FormOf(record.Key, record.Headers, isKey: true));
        }
    }

    /// <summary>
    /// Suppresses the warning about keys without a schema if one of the tombstones has a key with a schema. The same
    /// key is then stored in several forms, and the tombstone for its plain text is no mistake.
    /// </summary>
    public void NoteTombstones(IEnumerable<ProducerRecord> tombstones) =>
        _isChecked[IndexOf(isKey: true, isPlain: true)] |=
            tombstones.Any(one => !RecordInput.IsPlain(one.Key, one.Headers, isKey: true));

    /// <summary>Waits a moment for the warnings, or as long as the user allows.</summary>
    public async Task EndChecksAsync() =>
        await _warnings.WaitAsync(Patience, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    private static int IndexOf(bool isKey, bool isPlain) => (isKey ? 2 : 0) + (isPlain ? 1 : 0);

    private async Task<NewestRecords> NewestAsync() => _remote is null ? new() : await _remote.Newest;

    // An array is a valid value. Only the topic's other values, or the name of a file for a topic without values, can
    // show that its items were meant as records.
    private async Task RefuseArrayAsync(ReadOnlyMemory<byte> value)
    {
        if (value.Span.TrimStart(" \t"u8) is [(byte)'[', .. var items] && RecordInput.BeginsObject(items)
            && ((await NewestAsync()).HasOnlyObjects || (request.Extension == ".json" && !await HasValuesAsync())))
        {
            throw new ToolException(
                $"a JSON array of objects would become one record of topic '{request.Topic}'",
                "jq -c '.[]' turns it into one line for each item, and --whole or --format string sends it as it is");
        }
    }

    // cmd.exe keeps the quotes around an argument of echo, other shells remove those inside, and Python prints its own.
    private async Task RefuseBrokenObjectAsync(ReadOnlyMemory<byte> value)
    {
        if (value.Span.TrimStart(" \t'\""u8) is [(byte)'{', ..] && !RecordInput.BeginsObject(value.Span)
            && (await NewestAsync()).HasOnlyObjects)
        {
            throw new ToolException(
                $"the value is no JSON object, but the newest values of topic '{request.Topic}' are",
                "JSON needs double quotes around each name and none around the object, so check what your shell does "
                + "with quotes; --format string sends the line as it is");
        }
    }

    private bool IsFirst(ReadOnlyMemory<byte>? part, in ProducerRecord record, bool isKey) =>
        part is { IsEmpty: false } && !Interlocked.Exchange(
            ref _isChecked[IndexOf(isKey, RecordInput.IsPlain(part, record.Headers, isKey))], true);

    private async Task<TopicForm> DecideAsync(bool isKey, NewestRecords newest)
    {
        TopicSubject subject = await SubjectAsync(isKey);
        return new TopicForm(request.Topic, isKey, subject.Exists ? subject.Name : null)
            .Decide(topic.Limits?.Validation, subject.Type == SchemaType.Json, newest);
    }

    private bool IsChosen(bool isKey, PartForm? written) => request switch
    {
        { IsTombstone: true } or { Format: RecordEncoding.Hex } or { Schema.IsAsShown: true } => true,
        { Format: RecordEncoding.Json } when written != PartForm.Text => true,
        _ when isKey => request.Schema.KeyFormat is not null,
        { Format: RecordEncoding.Json or RecordEncoding.Csv } =>
            request.Schema.ValueFormat is not null || written != PartForm.Text,
        _ => request.Format is not null,
    };

    private async Task CheckAsync(bool isKey, PartForm? written)
    {
        if (_remote is not null)
        {
            await _remote.Ranges;
        }

        if (IsChosen(isKey, written))
        {
            _warnings = WarnAsync(_warnings, isKey, written);
            return;
        }

        string valueOption = request.Format is null ? "--format" : "--value-format";
        string option = isKey ? "--key-format" : valueOption;
        string remedy = $"give their form, as in {option} string";
        NewestRecords newest = await RequireNewestAsync(isKey, remedy);
        if (newest.FormsOf(isKey) is [_, ..] seen && seen.All(form => form == written))
        {
            return;
        }

        await _warnings;
        if (written is PartForm.Text or PartForm.Binary)
        {
            await RequireSubjectAsync(isKey, remedy);
        }

        TopicForm topicForm = await FindAsync(isKey);
        if (topicForm.Contradiction(written) is { } contradiction)
        {
            throw new ToolException(contradiction, await RemedyAsync(topicForm, isKey));
        }

        if (!isKey && topicForm.Form is null && _remote is not null && await _remote.HasMissedRecordsAsync())
        {
            context.Warn($"warning: not all partitions of topic '{request.Topic}' could be read, so the input "
                + "may not have been compared with its records");
        }

        await WarnAsync(_warnings, isKey, written);
    }

    private async Task<string> RemedyAsync(TopicForm form, bool isKey)
    {
        if (isKey)
        {
            return (form.HasId ? "--key-format schema encodes it by the subject" : "give its form with --key-format")
                + ", and --key-format string sends it as text";
        }

        if (request.Format is not null)
        {
            return (form.HasId ? "--value-format schema encodes it by the subject, and " : "")
                + "--value-format string sends it as text";
        }

        string formats = form.HasId ? "avro, json-schema or protobuf" : "msgpack or hex";
        if (form.HasId && (await SubjectAsync(isKey)).Type is { } type)
        {
            formats = SchemaFiles.Formats[(int)type];
        }

        return $"encode it with --format {formats}, or send it as it is with --format string";
    }

    private async Task WarnAsync(Task earlier, bool isKey, PartForm? written)
    {
        await earlier;
        string option =
            isKey ? "--key-format schema with --key or --key-separator" : "--format avro, json-schema or protobuf";
        if ((await FindAsync(isKey)).Warning(written, $"use {option}") is { } text)
        {
            context.Warn($"warning: {text}");
        }
    }
}
