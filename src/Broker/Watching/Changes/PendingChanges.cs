using KRaftSharp.Broker.Events;
using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Responses;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Broker.Watching.Changes;

/// <summary>The changes of one request, which become events when their results are known.</summary>
/// <param name="isCheck">True if the request only validates. Its success gives no event. Its refusal does, because
/// tools also validate before a real change, and then never send that change.</param>
internal sealed class PendingChanges(EventLog events, TopicsImage topics, List<Change> asked, bool isCheck)
{
    private static readonly EventPace RefusalPace = new(perPeriod: 1, maxKeys: 100);

    public required ApiKey Api { get; init; }

    /// <summary>True if the balancer has sent the request, whether the controller or the CLI carries out its run.
    /// </summary>
    public bool IsOfBalance { get; init; }

    /// <summary>True if the requesting user may not know the names of the topics, because it has sent only their ids,
    /// or an HTTP route has built the request. That user then gets no text of a refusal, which could reveal a
    /// name.</summary>
    public bool HasUnsentNames { get; set; }

    /// <summary>The reason for a change that nobody has asked for explicitly, such as the automatic creation of a
    /// topic. Otherwise null.</summary>
    public string? Why { get; set; }

    /// <summary>True once a result was worth an event.</summary>
    public bool HasTold { get; private set; }

    /// <summary>Adds the events for the request's results, and returns the last refusal among them, or null.</summary>
    /// <param name="response">Null if there is none, so that the results are unknown.</param>
    public NodeEvent? End(IApiMessage? response, Actor author, RequestNotes? notes = null)
    {
        Dictionary<(string?, int?), ResponseResult> errors = ErrorsOf(response);
        List<(Change Change, ResponseResult Result)> results = [.. asked.Select(one => (one, ResultOf(one, errors)))];
        if (asked is [var first, ..])
        {
            results.AddRange(
                ClusterChanges.Removed(response, first.About).Select(static one => (one, default(ResponseResult))));
        }

        Dictionary<string, string> sizes = SizesOf(response);
        NodeEvent? refusal = null;
        foreach (var same in results.Where(IsNews).GroupBy(
            static one => (one.Change.About, one.Change.Verb, one.Result.Error)))
        {
            HasTold = true;
            (NodeEvent about, ChangeVerb verb, ErrorCode error) = same.Key;
            string[] details = [.. same.Select(static one => one.Change.Detail).OfType<string>()];
            string rest = details.Length > 0 ? $" {EventText.List(details)}" : "";
            if (error == ErrorCode.None)
            {
                rest = verb == ChangeVerb.Create ? sizes.GetValueOrDefault(about.Topic!, rest) : rest;
                string? why = notes?.OldOffsets is { } old
                    ? OffsetChanges.OldOffsetsOf(same.Select(static one => one.Change), old)
                    : Why;
                string kind = verb.IsOfPlacement && IsOfBalance ? EventKinds.Balance : verb.Kind;
                TellSuccess(about.By(author) with { Kind = kind, What = verb.Done + rest, Why = why }, verb);
            }
            else
            {
                refusal = TellFailure(about.By(author), verb, rest, same.First().Result, notes) ?? refusal;
            }
        }

        return refusal;
    }

    private bool IsNews((Change Change, ResponseResult Result) one) => one.Result.Error switch
    {
        ErrorCode.None => !one.Change.IsIdle && !isCheck,
        ErrorCode.RequestTimedOut when isCheck => false,
        _ when one.Change.Verb == ConfigChanges.Begin => false,
        ErrorCode.UnknownTopicOrPartition or ErrorCode.UnknownTopicId or ErrorCode.RequestTimedOut
            or ErrorCode.PreferredLeaderNotAvailable or ErrorCode.EligibleLeadersNotAvailable => true,
        var error => !ErrorCodes.IsRetriable(error),
    };

    private static Dictionary<string, string> SizesOf(IApiMessage? response) =>
        ((response as CreateTopicsResponse)?.Topics ?? []).Where(static one => one.NumPartitions > 0)
        .DistinctBy(static one => one.Name).ToDictionary(
            static one => one.Name, static one => $" {TopicChanges.Size(one.NumPartitions, one.ReplicationFactor)}");

    private static ResponseResult ResultOf(Change change, Dictionary<(string?, int?), ResponseResult> errors) =>
        errors.TryGetValue((null, null), out ResponseResult result)
        || errors.TryGetValue((change.Key, null), out result)
        || errors.TryGetValue((change.Key, change.Partition), out result)
            ? result
            : default;

    private Dictionary<(string?, int?), ResponseResult> ErrorsOf(IApiMessage? response)
    {
        Dictionary<(string?, int?), ResponseResult> errors = [];
        int unnamed = 0;
        foreach (ResponseResult result in response is null
            ? [new(default, ErrorCode.RequestTimedOut, null)]
            : ResponseResults.Of(response))
        {
            string? key = result.Place switch
            {
                { IsItem: false } => null,
                { Topic: { Length: > 0 } topic } => topic,
                { TopicId: var id } when id != default => TopicChanges.NameOf(id, topics),
                { Name: { } name, ResourceType: not 0 and var type } => ConfigChanges.KeyOf(type, name),
                var other => other.Topic ?? other.Name ?? other.Group ?? Change.KeyAt(unnamed++),
            };
            if (result.Error != ErrorCode.None)
            {
                errors.TryAdd((key, result.Place.Partition), result);
            }
        }

        return errors;
    }

    private void TellSuccess(NodeEvent done, ChangeVerb verb)
    {
        if (verb.Pace is { } pace)
        {
            events.Add(done, pace, $"{done.User} {done.Host} {done.Topic} {done.Client} {done.Group}");
        }
        else
        {
            events.Add(done);
        }
    }

    private NodeEvent? TellFailure(
        NodeEvent about, ChangeVerb verb, string details, ResponseResult result, RequestNotes? notes)
    {
        // An automatic creation that finds the topic already there gets no event. That is normal when several clients
        // begin to use a new topic at the same time.
        if (Why is not null && result.Error == ErrorCode.TopicAlreadyExists)
        {
            return null;
        }

        string wish = verb.Asked + details, check = isCheck ? " (at validation)" : "";
        bool isForAuthor = Refusals.DeniedType(result.Error) is not null && !HasUnsentNames;
        bool isUnknown = result.Error == ErrorCode.RequestTimedOut;
        NodeEvent told = Refusals.Of(about, result.Error, result.Message, notes) with
        {
            Kind = isUnknown ? EventKinds.Change : EventKinds.Refusal,
            What = isUnknown ? $"was asked to {wish}, and the result is unknown" : $"refused to {wish}{check}",

            // The refused user gets a text without the details, because those contain old values that it may not read.
            WhatForAuthor = isForAuthor ? $"refused {Api}{check}" : null,
        };
        events.Add(told, RefusalPace, $"{told.Error} {told.User} {told.Client} {told.Subject} {told.What}");
        return told;
    }
}
