using System.Reflection;
using System.Text.RegularExpressions;
using KRaftSharp.Log.Conditions;
using static KRaftSharp.Tests.Unit.Reference.PageWriter;

namespace KRaftSharp.Tests.Unit.Reference;

/// <summary>Writes the page of all health codes from <see cref="HealthCodes"/> and each <see cref="ConditionKind"/>.
/// ConditionTests checks that no finding has another source.</summary>
internal static class HealthCodesPage
{
    // The first pattern that matches a code gives its link.
    private static readonly (string Pattern, string Link)[] Guides =
    [
        ("no-controller", "[The majority is down](emergencies.md#the-majority-is-down)"),
        ("leaderless", "[Partitions without a leader](emergencies.md#partitions-without-a-leader)"),
        ("metadata-loss", "[After the loss of a majority](../operate/quorum.md#after-the-loss-of-a-majority)"),
        ("unreachable-nodes|fenced-brokers", "[A node is down](symptoms.md#a-node-is-down)"),
        ("peer-too-old", "[While releases are mixed](../operate/upgrade.md#while-releases-are-mixed)"),
        ("clock-skew", "[Wrong clocks](../operate/operations.md#wrong-clocks)"),
        ("restart-would-fail", "[Would the node start again?](../operate/operations.md#would-the-node-start-again)"),
        ("heap-nearly-full", "[What fills the heap](../operate/sizing.md#what-fills-the-heap)"),
        ("partition-limit", "[The partition limit](../operate/sizing.md#the-partition-limit)"),
        ("too-few-brokers|internal-topic-refused", "[Groups](../concepts/groups.md)"),
        ("certificate-.*|tls-.*", "[Rotate a certificate](../operate/authentication.md#rotate-a-certificate)"),
        ("unsigned-tokens|token-keys-stale|no-token-keys", "[Authentication](../operate/authentication.md)"),
        ("node-password-outdated",
            "[Change the nodes' SCRAM password](../operate/authentication.md#change-the-nodes-scram-password)"),
        (".*disk-(nearly-)?full", "[A disk is full](symptoms.md#a-disk-is-full)"),
        ("offline-dirs",
            "[A disk that fails](disks.md#a-disk-that-fails) and [A disk is full](symptoms.md#a-disk-is-full)"),
        ("quorum-lag", "[Replace a disk or a machine](../operate/scale.md#replace-a-disk-or-a-machine)"),
        ("disk-hanging", "[A disk that hangs](disks.md#a-disk-that-hangs)"),
        ("disk-slow", "[A slow disk](disks.md#a-slow-disk)"),
        ("replica-refused", "[A replica without a folder](disks.md#a-replica-without-a-folder)"),
        ("damaged-logs", "[Corrupt segments](disks.md#corrupt-segments)"),
        ("scan-incomplete", "[Scrubbing](disks.md#scrubbing)"),
        ("replicas-lost", "[Restore lost records](../recover/backup.md#restore-lost-records)"),
        ("records-cut", "[Records that a replica truncates](disks.md#records-that-a-replica-truncates)"),
        ("restore-unfinished", "[Backup and restore](../recover/backup.md)"),
        ("mirror-.*", "[Mirror](../recover/mirror.md)"),
        ("remote-.*", "[Tiered storage](../operate/tiered-storage.md)"),
        ("config-not-applied", "[Configuration](../reference/configuration.md#precedence)"),
    ];

    public static PageWriter Write()
    {
        PageWriter page = new("Health codes", """
            A cluster is Green, Yellow or Red. `kraftsharp cluster health`, the console and `/v1/health` list its
            findings, and each finding has one of these codes. Yellow needs attention. With Red, some reads or writes
            fail, or the metadata cannot change. If you have no code, start with [the symptoms](symptoms.md).
            """);
        ConditionKind[] judged = [.. Members.StaticFields<ConditionKind>(typeof(HealthCodes))];
        page.Section("State of the cluster");
        Write(page, judged.Where(one => !one.IsOfCheck));
        page.Section("Failing background tasks", """
            A node repeats work that fails, so most failures count only after some seconds. The finding shows the node
            and the cause, and can have a more exact remedy. It ends when the work succeeds.
            """);
        Write(page, Kinds().ExceptBy(judged.Select(one => one.Code), same => same.Key).Select(CodeOf));
        page.Section("Readiness and restart checks", """
            Only `/readyz` and `/v1/brokers/{id}/safe-to-restart` have these codes. The first can also report
            `no-controller`. The second reports `leaderless` and `under-min-isr` for what a restart would cause, and
            `node-password-outdated`.
            """);
        Write(page, judged.Where(one => one.IsOfCheck));
        return page;
    }

    /// <summary>Returns all kinds that the product declares, by their code.</summary>
    public static IEnumerable<IGrouping<string, ConditionKind>> Kinds() => Members.StaticFields<ConditionKind>(
        from file in Portable.Files(AppContext.BaseDirectory, "KRaftSharp.*.dll").Order(StringComparer.Ordinal)
        let name = Path.GetFileNameWithoutExtension(file)
        where !name.Contains(".Tests.") && !name.EndsWith(".Generator", StringComparison.Ordinal)
        from type in Assembly.Load(name).GetTypes()
        select type).GroupBy(kind => kind.Code);

    private static ConditionKind CodeOf(IGrouping<string, ConditionKind> same) => new(
        same.Key, Sentence(same.Select(kind => kind.Meaning).Distinct().Single()),
        string.Join(' ', same.Select(kind => kind.Remedy).Distinct().Order(StringComparer.Ordinal)))
    {
        IsRed = same.All(kind => kind.IsRed),
        RedIf = same.DistinctBy(kind => kind.IsRed).Count() > 1 ? "it makes a part of the cluster unavailable" : null,
    };

    private static void Write(PageWriter page, IEnumerable<ConditionKind> codes)
    {
        ConditionKind[] sorted = [.. codes.OrderBy(one => one.Code, StringComparer.Ordinal)];
        page.Add(string.Join(" · ", sorted.Select(one => Link(Code(one.Code), one.Code))));
        foreach (ConditionKind one in sorted)
        {
            string status = (one.IsRed ? "**Red**" : "**Yellow**")
                + (one.RedIf is null ? "." : $", and **Red** if {one.RedIf}.");
            string? link = Array.Find(Guides, guide => Regex.IsMatch(one.Code, $"^({guide.Pattern})$")).Link;
            page.Add(
                $"### {one.Code}", $"{status} {Prose(one.Meaning)}",
                Prose(one.Remedy) + (link is null ? "" : $" See {link}."));
        }
    }
}
