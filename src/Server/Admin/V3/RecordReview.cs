using KRaftSharp.Operations;
using KRaftSharp.Operations.Effects;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Admin.Services;

namespace KRaftSharp.Server.Admin.V3;

/// <summary>Compares the records of one HTTP request with the other records of their topic, before they are written.
/// </summary>
/// <remarks>A program is a producer in its own right, and must place a key the same way each time. So it gets only
/// warnings. A person who adds a record to the topic of other producers asks for <see cref="Conform"/>, as the console
/// does.</remarks>
internal sealed class RecordReview(AdminServices services, AdminCall call, TopicImage topic, DataEncoder data)
{
    private NewestRecords? _reread;

    public static AdminQuery Conform { get; } = new("conform", "boolean",
        "Hash a key as the topic's newest keys are hashed, and reject a record in another form than theirs with 409.");

    /// <summary>Returns the partition, which is null for the default choice, and a warning.</summary>
    /// <param name="partition">The partition that the request names, or null.</param>
    /// <exception cref="AdminHttpException">The record must conform and does not, and is not forced.</exception>
    public async ValueTask<(int? Partition, string? Warning)> ReviewAsync(
        int? partition, ReadOnlyMemory<byte>? key, ReadOnlyMemory<byte>? value, List<RecordHeader> headers)
    {
        bool isCompacted = services.Effective.LogOptionsOf(services.Image.Configs, topic.Name).IsCompacted;
        int count = topic.Partitions.Count;
        bool conforms = call.Flag(Conform.Name);
        NewestRecords newest = _reread ?? await services.Forms.NewestAsync(call, topic, isFresh: false);
        if (conforms && _reread is null && IsMissed())
        {
            _reread = await services.Forms.ReadPatientlyAsync(call, topic);
            newest = _reread;
        }

        KeyPlacement? placement =
            partition is null && key is not null ? KeyPlacement.Of(topic.Name, count, isCompacted, newest) : null;
        if (!conforms)
        {
            return (partition, placement?.Doubt is { } doubt
                ? data.Warn($"The key may be in another partition already: {doubt}. Give conform=true or partition_id.")
                : null);
        }

        string?[] harms =
        [
            IsMissed()
                ? $"The newest records of topic '{topic.Name}' could not be read in time. So the record can have "
                    + "another form than theirs, and its key can be in another partition already."
                : null,
            await ContradictionAsync(isKey: true, key), await ContradictionAsync(isKey: false, value),
            placement is { Hash: null } ? $"Give the key's partition, because {placement.Doubt}." : null,
        ];
        call.Review(call.Flag(EffectReview.Force.Name) ? [] : harms.OfType<string>().Select(Effect.Harm));
        bool isIdleTombstone = key is not null && value is null && !isCompacted;
        return (
            placement?.Hash?.PartitionOf(key!.Value.Span, count) ?? partition,
            isIdleTombstone ? data.Warn(RecordInput.IdleTombstoneWarning(topic.Name)) : null);

        bool IsMissed() =>
            (key is not null && newest.Misses(isKey: true)) || (value is not null && newest.Misses(isKey: false));

        async ValueTask<string?> ContradictionAsync(bool isKey, ReadOnlyMemory<byte>? part)
        {
            TopicForm form = _reread is null
                ? await data.FormAsync(isKey)
                : await services.Forms.DecideAsync(call, topic.Name, isKey, _reread);
            return form.Contradiction(RecordInput.FormOf(part, headers, isKey)) is { } text
                ? $"{text} The topic's consumers can fail at such a record."
                : null;
        }
    }
}
