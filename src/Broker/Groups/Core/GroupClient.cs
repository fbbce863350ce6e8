using KRaftSharp.Broker.Topics;

namespace KRaftSharp.Broker.Groups.Core;

/// <summary>The sender of a group request.</summary>
/// <param name="Host">The address with a leading slash, as Kafka prints it.</param>
/// <param name="Connection">The connection id, which changes on every reconnect.</param>
/// <param name="MayDescribe">Restricts the topics of a regular expression. Null without an authorizer.</param>
internal readonly record struct GroupClient(
    string Id, string Host, short Version, long Connection = 0, TopicFilter? MayDescribe = null,
    string? User = null);
