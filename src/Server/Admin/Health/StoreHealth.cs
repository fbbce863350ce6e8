using KRaftSharp.Log.Conditions;
using KRaftSharp.Operations;
using KRaftSharp.Server.Admin.Json;
using KRaftSharp.Tiering.Status;
using KRaftSharp.Tiering.Stores;

namespace KRaftSharp.Server.Admin.Health;

/// <summary>Health checks for the store of tiered storage.</summary>
internal static class StoreHealth
{
    private const long Minute = 60_000;
    private const long Hour = 60 * Minute;
    private const long Day = 24 * Hour;

    /// <param name="samples">The latest sample of each node.</param>
    public static IEnumerable<HealthReason> Reasons(IReadOnlyList<NodeSample> samples)
    {
        for (StoreFault fault = StoreFault.Denied; fault > StoreFault.None; fault--)
        {
            if (samples.Where(one => one.Store?.Fault == fault).ToArray() is [_, ..] nodes)
            {
                yield return ReasonOf(fault, nodes);
            }
        }

        if (samples.SelectMany(one => one.Store?.Strays ?? []).Distinct()
            .OrderBy(stray => stray.Topic, StringComparer.Ordinal).ToArray() is [_, ..] strays)
        {
            yield return HealthCodes.RemoteStrays.Finding(
                "The object store keeps records that the metadata has lost",
                [.. strays.Select(stray => stray.Topic).Distinct()]) with
            {
                Details =
                [
                    .. strays.GroupBy(stray => stray.Kind, stray => stray.Topic)
                        .Select(kind => Describe(kind.Key, string.Join(", ", kind))),
                    HealthCodes.RemoteStrays.Remedy,
                ],
            };
        }
    }

    private static string Describe(StrayKind kind, string topics) => kind switch
    {
        StrayKind.Unknown => $"The metadata lacks partitions of {topics}. See 'kraftsharp tier strays list URL'.",
        StrayKind.Held => $"The metadata had lost settings of {topics}, so their remote retention is paused. "
            + "See 'kraftsharp tier strays list URL'.",
        _ => $"__remote_log_metadata lacks segments of {topics}. They stay until the log start passes them. To give "
            + "them up sooner, delete their objects, which the server log names. After 'tier take-over' they are the "
            + "former owner's, and the topic has its own records at their offsets, so do not delete records. "
            + "'kraftsharp dump' prints such segments.",
    };

    private static HealthReason ReasonOf(StoreFault fault, NodeSample[] nodes)
    {
        bool isFolder = nodes[0].Store!.Name.StartsWith("file:", StringComparison.Ordinal);
        (ConditionKind code, string state, string? advice) = Describe(fault, isFolder);
        long? fullInMs = nodes.Min(one => one.Store!.DiskFullInMs);
        string forecast = fullInMs is { } ms
            ? $"without uploads, a disk is full in {InWords(ms)}"
            : "no records arrive in tiered topics, so no disk is filling";
        return code.Finding(
            $"The object store {state} for {Amounts.Of(nodes.Length, "broker")}; {forecast}",
            [.. nodes.Select(one => $"{one.Node}")], isRed: fullInMs < Hour && code.RedIf is not null) with
        {
            Details =
            [
                .. nodes.Select(one => $"Node {one.Node}: {one.Store!.Cause?.TrimEnd('.')}. "
                    + $"Upload lag: {Amounts.Bytes(one.Store.UploadLagBytes)}."),
                $"Writes continue, and no segment leaves a disk before it is copied. {advice ?? code.Remedy}",
            ],
        };
    }

    /// <summary>Returns the health code and the wording for a fault. The advice is null if the code's usual remedy
    /// fits.</summary>
    private static (ConditionKind Code, string State, string? Advice) Describe(StoreFault fault, bool isFolder) =>
        fault switch
        {
            StoreFault.Slow => (HealthCodes.StoreSlow, "is slow", null),
            StoreFault.Stalled => (HealthCodes.StoreStalled, "gets no uploads", null),
            StoreFault.Full => (HealthCodes.StoreFull, "is full", null),
            StoreFault.Denied when isFolder => (HealthCodes.StoreDenied, "refuses the requests",
                "Let the broker's user write to the directory, and check that it is not read-only."),
            StoreFault.Denied => (HealthCodes.StoreDenied, "refuses the credentials or the requests", null),
            _ => (HealthCodes.StoreDown, "is down", "Remote records are unreadable until it is back. "
                + (isFolder ? "Mount the directory again, or move it back." : HealthCodes.StoreDown.Remedy)),
        };

    // The time is rounded down, because an operator plans with it and must not expect more time than is left.
    private static string InWords(long ms) => ms switch
    {
        < Minute => "less than a minute",
        < 2 * Hour => $"about {Amounts.Of(ms / Minute, "minute")}",
        < 2 * Day => $"about {Amounts.Of(ms / Hour, "hour")}",
        < 365 * Day => $"about {Amounts.Of(ms / Day, "day")}",
        _ => "more than a year",
    };
}
