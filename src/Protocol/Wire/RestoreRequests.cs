using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Protocol;

/// <summary>Builds the requests with which a restore from a backup writes topics with their original offsets, one for
/// each <see cref="RestoreStep"/>. Kafka has no such request, so each step is a tagged field of an empty
/// WriteTxnMarkers request. See docs/internals/mirror.md.</summary>
public static class RestoreRequests
{
    public static WriteTxnMarkersRequest Describe(string restoreId) => Carry(RestoreStep.Describe, restoreId);

    public static WriteTxnMarkersRequest Begin(string restoreId, CreateTopicsRequest topics) => Carry(new()
    {
        Step = (sbyte)RestoreStep.Begin,
        RestoreId = restoreId,
        Creation = VersionPrefixCodec.Encode(topics, CreateTopicsRequest.HighestVersion),
    });

    /// <summary>Creates the request for the broker that leads the partitions.</summary>
    public static WriteTxnMarkersRequest Append(string restoreId, List<RestoreData.Append> appends) =>
        Carry(new() { Step = (sbyte)RestoreStep.Append, RestoreId = restoreId, Appends = appends });

    /// <param name="lacks">The notes on missing records that the restored topics inherit from the backup.</param>
    public static WriteTxnMarkersRequest Finish(string restoreId, List<RestoreData.InheritedLacks> lacks) =>
        Carry(new() { Step = (sbyte)RestoreStep.Finish, RestoreId = restoreId, Lacks = lacks });

    /// <summary>Returns null if the broker cannot restore.</summary>
    public static RestoreResultData? ResultOf(IApiMessage response) =>
        OwnMessages.Restore.Response.Read(response.UnknownTags);

    private static WriteTxnMarkersRequest Carry(RestoreStep step, string restoreId) =>
        Carry(new() { Step = (sbyte)step, RestoreId = restoreId });

    private static WriteTxnMarkersRequest Carry(RestoreData step) =>
        new() { UnknownTags = OwnMessages.Restore.ToFields(step) };
}
