using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Protocol;

/// <summary>The requests that restore topics with their offsets.</summary>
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

    /// <param name="lacks">The records of what the saved topics have lacked.</param>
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
