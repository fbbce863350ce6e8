using KRaftSharp.Log.Conditions;
using KRaftSharp.Operations;
using KRaftSharp.Operations.Copying;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Server.Admin.Json;

namespace KRaftSharp.Server.Admin.Health;

/// <summary>The health check for restores that have not finished. Consumers can read such a topic, and would take it
/// for complete.</summary>
internal static class RestoreHealth
{
    public static IEnumerable<HealthReason> Reasons(MetadataImage image)
    {
        string[] found =
        [
            .. image.Mirrors.Topics.Values.Where(copy => copy.Owner.IsRestore)
                .Select(copy => image.Topics.ById.GetValueOrDefault(copy.TopicId)?.Name).OfType<string>()
                .Order(StringComparer.Ordinal),
        ];
        if (found.Length == 0)
        {
            yield break;
        }

        string[] shown = [.. found.Take(ClusterHealth.MaxExamples)];
        yield return HealthCodes.RestoreUnfinished.Finding(
            $"The restore of {Amounts.Of(found.Length, "topic")} has not finished", shown) with
        {
            Details =
            [
                .. shown.Select(topic => $"Topic {topic}: {LackText.DetailOf(new(LackKind.Unfinished))}."),
                HealthCodes.RestoreUnfinished.Remedy,
            ],
        };
    }
}
