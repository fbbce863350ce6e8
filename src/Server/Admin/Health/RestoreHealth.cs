using KRaftSharp.Log.Conditions;
using KRaftSharp.Mirror.State;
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
        (string Topic, Lack Lack)[] found =
        [
            .. from copy in image.Mirrors.Topics.Values
               where copy.Owner.IsRestore && image.Topics.ById.ContainsKey(copy.TopicId)
               from lack in new TopicLacks(image.Mirrors, copy.TopicId).Entries
               where lack is { Kind: LackKind.Unfinished, IsInherited: false }
               select (image.Topics.ById[copy.TopicId].Name, lack),
        ];
        if (found.Length == 0)
        {
            yield break;
        }

        found = [.. found.OrderBy(one => one.Topic, StringComparer.Ordinal)];
        var shown = found.Take(ClusterHealth.MaxExamples).ToList();
        yield return HealthCodes.RestoreUnfinished.Finding(
            $"The restore of {Amounts.Of(found.Length, "topic")} has not finished",
            shown.ConvertAll(one => one.Topic)) with
        {
            Details =
            [
                .. shown.Select(one => $"Topic {one.Topic}: {LackText.DetailOf(one.Lack)}."),
                HealthCodes.RestoreUnfinished.Remedy,
            ],
        };
    }
}
