using KRaftSharp.Cli.Records.Schemas;
using KRaftSharp.Client.Producer;
using KRaftSharp.Operations;

namespace KRaftSharp.Cli.Records.Produce;

/// <summary>Applies the topic's <see cref="TopicForm"/> to the records of <c>produce</c>.</summary>
internal sealed class ProducedForms(
    ToolContext context, ProducedTopic topic, RemoteSchemas schemas, CancellationToken cancellation)
{
    private static readonly TimeSpan ShortWait = TimeSpan.FromMilliseconds(700);

    private readonly Dictionary<bool, PartEncoder?> _demanded = [];
    private readonly HashSet<(bool IsKey, bool IsPlain)> _checked = [];
    private Task _checks = Task.CompletedTask;

    public required bool HasKeyFormat { get; init; }

    public required bool HasValueFormat { get; init; }

    private TimeSpan Patience => context.HasTimeout ? context.DetailTimeout : ShortWait;

    /// <summary>True if the topic refuses an empty value.</summary>
    public async ValueTask<bool> EnforcesValuesAsync() =>
        await topic.FormsAsync(cancellation) is { } forms && TopicForm.IsEnforced(await forms.ValidationAsync(), false);

    /// <summary>Encodes a text by the topic's subject, if the topic demands that and the user has chosen no format.
    /// </summary>
    /// <exception cref="UnfitRecordException">The text does not fit the schema.</exception>
    public async ValueTask<ProducerRecord> CompleteAsync(ProducerRecord record)
    {
        if (!HasKeyFormat && record.Key is { } key && await DemandedAsync(isKey: true) is { } encodeKey
            && RecordInput.FormOf(key, record.Headers, isKey: true) == PartForm.Text)
        {
            record = record with { Key = Encode(encodeKey, key) };
        }

        if (!HasValueFormat && record.Value is { } value && await DemandedAsync(isKey: false) is { } encodeValue
            && RecordInput.FormOf(value, record.Headers, isKey: false) == PartForm.Text)
        {
            record = record with { Value = Encode(encodeValue, value) };
        }

        return record;
    }

    /// <summary>Warns if the form of the first key or value with a schema id, or of the first without one, is not the
    /// topic's. No record waits for the topic's newest ones, or for the registry.</summary>
    public async ValueTask CheckAsync(ProducerRecord record)
    {
        await CheckAsync(record.Value, record, isKey: false);
        await CheckAsync(record.Key, record, isKey: true);
    }

    /// <summary>
    /// Suppresses the warning about keys without a schema if one of the tombstones has a key with a schema. The same
    /// key is then stored in several forms, and the tombstone for its plain text is no mistake.
    /// </summary>
    public void NoteTombstones(IEnumerable<ProducerRecord> tombstones)
    {
        if (tombstones.Any(one => !RecordInput.IsPlain(one.Key, one.Headers, isKey: true)))
        {
            _checked.Add((IsKey: true, IsPlain: true));
        }
    }

    /// <summary>Waits a moment for the warnings, or as long as the user allows.</summary>
    public async Task EndChecksAsync() =>
        await _checks.WaitAsync(Patience, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    private static ReadOnlyMemory<byte> Encode(PartEncoder encode, ReadOnlyMemory<byte> text)
    {
        try
        {
            return encode(text);
        }
        catch (FormatException error)
        {
            throw new UnfitRecordException(error);
        }
    }

    private async ValueTask CheckAsync(ReadOnlyMemory<byte>? part, ProducerRecord record, bool isKey)
    {
        if (part is not { IsEmpty: false } || !_checked.Add((isKey, RecordInput.IsPlain(part, record.Headers, isKey)))
            || await topic.FormsAsync(cancellation) is not { } forms)
        {
            return;
        }

        await forms.Ranges;
        _checks = WarnAsync(_checks, forms, isKey, RecordInput.FormOf(part, record.Headers, isKey));
    }

    private async Task WarnAsync(Task earlier, RemoteForms forms, bool isKey, PartForm? written)
    {
        await earlier;
        TopicForm form = await forms.DecideAsync(isKey, await forms.Newest, await forms.SubjectAsync(isKey));
        string option =
            isKey ? "--key-format schema with --key or --key-separator" : "--format avro, json-schema or protobuf";
        if (form.Warning(written, $"use {option}") is { } text)
        {
            context.Warn($"warning: {text}");
        }
    }

    private async ValueTask<PartEncoder?> DemandedAsync(bool isKey)
    {
        if (!_demanded.TryGetValue(isKey, out PartEncoder? encoder))
        {
            encoder = await FindDemandedAsync(isKey);
            _demanded[isKey] = encoder;
        }

        return encoder;
    }

    private async Task<PartEncoder?> FindDemandedAsync(bool isKey)
    {
        if (await topic.FormsAsync(cancellation) is not { } forms
            || !TopicForm.IsEnforced(await forms.ValidationAsync(), isKey))
        {
            return null;
        }

        await _checks;
        TopicForm form = await forms.DecideAsync(isKey, new(), await forms.SubjectAsync(isKey));
        if (form is not { DemandsId: true, Subject: { } subject }
            || await schemas.LatestAsync(subject) is not { } latest)
        {
            return null;
        }

        LoadedSchema schema = await schemas.ParseAsync(latest);
        if (SchemaEncoders.RefusalToGuess(schema, isKey) is { } refusal)
        {
            // A record that has its schema id already needs no encoder, and must pass.
            return _ => throw refusal;
        }

        context.Warn($"text {(isKey ? "keys" : "values")} are encoded by subject '{subject}', because {form.Reason}");
        return isKey ? SchemaEncoders.OfKeys(schema) : SchemaEncoders.Of(schema, message: null, isKey: false);
    }
}
