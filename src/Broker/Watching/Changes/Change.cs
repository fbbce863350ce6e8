using KRaftSharp.Broker.Events;

namespace KRaftSharp.Broker.Watching.Changes;

/// <summary>One item that a request asks to change.</summary>
/// <param name="About">An event that names the object of the change, such as a topic. Its kind and its text are filled
/// in when the result is known.</param>
/// <param name="Key">The name under which the response has its result; null if only the whole request has one.</param>
/// <param name="Detail">The text that follows the verb in the event. Items with the same object, verb and result share
/// one event.</param>
internal sealed record Change(NodeEvent About, ChangeVerb Verb, string? Key, string? Detail = null)
{
    public int? Partition { get; init; }

    /// <summary>True if a success gives no event, as when a config has that value already.</summary>
    public bool IsIdle { get; init; }

    /// <summary>Returns the key of a result that has no name, and is known by its position.</summary>
    public static string KeyAt(int index) => $"\0{index}";

    public static NodeEvent Of(string subject) => new(EventKinds.Change, subject, "");

    public static NodeEvent OfTopic(string topic) => NodeEvent.OfTopic(EventKinds.Change, topic, "");

    public static NodeEvent OfGroup(string group, string? topic = null) =>
        NodeEvent.OfGroup(EventKinds.Change, group, "") with { Topic = topic };
}

/// <summary>The words for a change that was made, and for one that was only asked for.</summary>
internal sealed record ChangeVerb(string Done, string Asked)
{
    public static ChangeVerb Create { get; } = new("created", "create it");

    public static ChangeVerb Delete { get; } = new("deleted", "delete it");

    public static ChangeVerb Alter { get; } = new("changed", "change");

    /// <summary>Limits the events for one client and object. It is set for changes that applications make on a timer,
    /// and null for the others.</summary>
    public EventPace? Pace { get; init; }

    /// <summary>True for the moves, throttles and elections of which a balance consists.</summary>
    public bool IsOfPlacement { get; init; }

    /// <summary>The kind of the event of a success.</summary>
    public string Kind { get; init; } = EventKinds.Change;
}
