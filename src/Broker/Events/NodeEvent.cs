using System.Text.Json.Serialization;

namespace KRaftSharp.Broker.Events;

/// <summary>Something that happened to an object of the cluster, with its cause and its author.</summary>
/// <remarks>The texts hold names from clients. They never hold a secret, or the user or host of the author, which
/// not every reader may see.</remarks>
/// <param name="Kind">One of <see cref="EventKinds"/>.</param>
/// <param name="Subject">The object, such as <c>topic orders</c>.</param>
/// <param name="What">A statement without its subject.</param>
public sealed record NodeEvent(string Kind, string Subject, string What)
{
    public int Node { get; init; }

    /// <summary>Grows with each event of a node, also across a restart.</summary>
    public long Id { get; init; }

    public long TimeMs { get; init; }

    public string? Why { get; init; }

    public string? User { get; init; }

    public string? Host { get; init; }

    public string? Client { get; init; }

    /// <summary>The topic that the event names. A reader must be allowed to describe all that it names.</summary>
    public string? Topic { get; init; }

    public string? Group { get; init; }

    public string? TransactionalId { get; init; }

    /// <summary>Kafka's name for the error of a refusal.</summary>
    public string? Error { get; init; }

    /// <summary>One of <see cref="GroupCauses"/>, in the events of a group.</summary>
    public string? Cause { get; init; }

    public long? DurationMs { get; init; }

    /// <summary>The member that has held up a rebalance the most: its instance id, or else its client id, or else its
    /// member id.</summary>
    public string? WaitedFor { get; init; }

    /// <summary>The number of similar events for which this one stands. It is above 1 if a rate limit has only counted
    /// the others.</summary>
    public int Count { get; init; } = 1;

    /// <summary>True if it shows configs or quotas, which need DESCRIBE_CONFIGS.</summary>
    public bool ShowsConfigs { get; init; }

    /// <summary>True if it shows ACLs or paths, which need DESCRIBE on the cluster.</summary>
    public bool NeedsCluster { get; init; }

    /// <summary>True if it names a subject of the registry, which needs READ on its topic.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool ShowsSchemas { get; init; }

    /// <summary>For a request that was refused for a missing permission: the version of <see cref="What"/> that the
    /// refused user may see, without the state of the object. Null if the event has a name that this user has not sent,
    /// and so must not learn.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? WhatForAuthor { get; init; }

    /// <summary>Returns what happened and why.</summary>
    public string Story() =>
        What + (Why is null ? "" : $": {Why}") + (Count > 1 ? $" (the last of {Count} like it)" : "");

    /// <summary>Returns the whole event, as the log output and the tool show it.</summary>
    public string Line() => $"{Subject}: {Story()}" + (Client is null
        ? ""
        : $" [client '{Client}'{(User is null ? "" : $" of {User}")}{(Host is null ? "" : $" at {Host}")}]");

    internal NodeEvent By(Actor? actor) => this with { User = actor?.User, Host = actor?.Host, Client = actor?.Client };

    internal static NodeEvent OfTopic(string kind, string topic, string what) =>
        new(kind, $"topic {topic}", what) { Topic = topic };

    internal static NodeEvent OfGroup(string kind, string group, string what) =>
        new(kind, $"group {group}", what) { Group = group };

    internal static NodeEvent OfTransaction(string kind, string id, string what) =>
        new(kind, $"transactional id {id}", what) { TransactionalId = id };
}

/// <summary>The kinds of events. They are text, so that a node can pass on those of a newer release.</summary>
public static class EventKinds
{
    public const string Change = "change";
    public const string Refusal = "refusal";
    public const string Group = "group";
    public const string Rebalance = "rebalance";
    public const string Transaction = "transaction";

    /// <summary>The kind of an event that stands for many repeats of one change, such as an application's regular
    /// deletion of records.</summary>
    public const string Routine = "routine";

    /// <summary>The kind of the event with which a node reports that it has become the active controller.</summary>
    public const string Controller = "controller";

    /// <summary>The kind of the moves, throttles and elections of a balance, which can be thousands.</summary>
    public const string Balance = "balance";

    public static IReadOnlyList<string> All { get; } =
        [Change, Refusal, Group, Rebalance, Transaction, Routine, Controller, Balance];
}

/// <summary>The causes of rebalances.</summary>
public static class GroupCauses
{
    public const string Joined = "joined";
    public const string Left = "left";
    public const string SessionTimeout = "session-timeout";
    public const string PollTimeout = "poll-timeout";
    public const string RebalanceTimeout = "rebalance-timeout";
    public const string Subscription = "subscription";
    public const string Requested = "requested";
    public const string Topics = "topics";
    public const string Coordinator = "coordinator";
}

/// <summary>The author of an event.</summary>
/// <param name="User">The principal, or null if it is not known.</param>
internal sealed record Actor(string? User, string? Host, string Client);
