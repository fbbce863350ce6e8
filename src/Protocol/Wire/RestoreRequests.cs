using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Protocol;

/// <summary>The requests that restore topics with their offsets. All need Alter on the cluster. Apache Kafka and older
/// releases change nothing for them, and respond without the tagged field.</summary>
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

    public static WriteTxnMarkersRequest Finish(string restoreId) => Carry(RestoreStep.Finish, restoreId);

    public static WriteTxnMarkersResponse Respond(RestoreResultData result) =>
        new() { UnknownTags = TaggedMessages.ToFields(result, TaggedMessages.RestoreTag) };

    /// <summary>Returns null if the broker cannot restore.</summary>
    public static RestoreResultData? ResultOf(IApiMessage response) =>
        TaggedMessages.Read<RestoreResultData>(response.UnknownTags, TaggedMessages.RestoreTag);

    private static WriteTxnMarkersRequest Carry(RestoreStep step, string restoreId) =>
        Carry(new() { Step = (sbyte)step, RestoreId = restoreId });

    private static WriteTxnMarkersRequest Carry(RestoreData step) =>
        new() { UnknownTags = TaggedMessages.ToFields(step, TaggedMessages.RestoreTag) };
}
