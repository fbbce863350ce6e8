using System.Text.Json.Serialization;

namespace KRaftSharp.Server.Admin.Json;

/// <summary>The body of an HTTP request for a plan or a run of the balancer. The other records in this file are the
/// responses of the balancer's routes.</summary>
/// <param name="Drain">The brokers to cordon and empty.</param>
/// <param name="Add">The brokers whose cordon is removed, so that they get their share.</param>
/// <param name="ThrottleBytes">Bytes per second for each broker; default: kraftsharp.balance.throttle.bytes.</param>
internal sealed record BalanceBody(
    IReadOnlyList<int>? Drain = null, IReadOnlyList<int>? Add = null, long? ThrottleBytes = null);

/// <summary>The settings and the state of the balancer.</summary>
/// <param name="Rest">The reason why the automatic mode starts no move, or null.</param>
/// <param name="Plans">The plans that this node has seen since its start, the newest first.</param>
internal sealed record BalanceData(
    bool IsEnabled, long IntervalMs, long HealAfterMs, string? Rest, BalanceRunData? Run,
    IReadOnlyList<BalanceEventData> Plans);

/// <summary>A run of the balancer that is in progress.</summary>
/// <param name="Owner">automatic, request, tool, or released for a run that waits to be cleaned up.</param>
/// <param name="Plan">Null until the owner has made one.</param>
/// <param name="MsLeft">An estimate from the progress so far, or null.</param>
internal sealed record BalanceRunData(
    string Owner, long ThrottleBytes, BalanceEventData? Plan, long MovesLeft, long BytesLeft, long? MsLeft,
    IReadOnlyList<BalanceMoveData> Moves);

internal sealed record BalanceEventData(long TimeMs, string Owner, string Summary, long Moves, long Bytes);

/// <param name="Bytes">The bytes that the move copies.</param>
/// <param name="IsStalled">True if its lag does not fall.</param>
internal sealed record BalanceMoveData(
    string Topic, int Partition, IReadOnlyList<int> Current, IReadOnlyList<int> Replicas, long Bytes,
    long CopiedBytes = 0, bool IsStalled = false);

/// <summary>A plan of the balancer, with the load of each broker before and after it.</summary>
/// <param name="Partitions">The first 1000 of the <paramref name="Moves"/>.</param>
/// <param name="Notes">The goals that the plan does not reach, and stray logs.</param>
internal sealed record BalancePlanData(
    string Summary, int Moves, long Bytes, IReadOnlyList<BalanceMeasureData> Measures,
    IReadOnlyList<BalanceBrokerData> Brokers, IReadOnlyList<BalanceMoveData> Partitions, IReadOnlyList<string> Notes);

/// <param name="Name">bytes, replicas or leaders.</param>
/// <param name="Deviation">The distance of the farthest broker from the mean now, as a share of the mean.</param>
internal sealed record BalanceMeasureData(string Name, double Deviation, bool IsEven);

internal sealed record BalanceBrokerData(
    int Id, string? Rack, bool IsFenced, bool IsCordoned, BalanceLoadData Before, BalanceLoadData After);

internal sealed record BalanceLoadData(long Bytes, int Replicas, int Leaders);

/// <summary>Source-generated serialization for the routes of the balancer.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower, RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(BalanceBody))]
[JsonSerializable(typeof(BalanceData))]
[JsonSerializable(typeof(BalancePlanData))]
internal sealed partial class BalanceJson : JsonSerializerContext;
