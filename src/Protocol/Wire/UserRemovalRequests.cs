using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Protocol;

/// <summary>The two requests that remove a user. Both need Alter on the cluster. Apache Kafka and older releases
/// change nothing for them, and respond without the tagged field.</summary>
public static class UserRemovalRequests
{
    /// <summary>Creates the request for the active controller, which brokers forward.</summary>
    /// <remarks>Its one deletion has no valid mechanism. It gives the response a place for an error.</remarks>
    public static AlterUserScramCredentialsRequest ForController(UserRemovalData removal) => new()
    {
        Deletions = [new() { Name = removal.User, Mechanism = 0 }],
        UnknownTags = TaggedMessages.ToFields(removal),
    };

    /// <summary>Creates the request that ends the user's logins at the broker that receives it.</summary>
    public static DescribeUserScramCredentialsRequest ForBroker(UserLoginsData logins) => new()
    {
        Users = [new() { Name = logins.User }],
        UnknownTags = TaggedMessages.ToFields(logins),
    };

    /// <summary>Returns null for an ordinary request or response.</summary>
    public static UserRemovalData? RemovalOf(IApiMessage message) =>
        TaggedMessages.Read<UserRemovalData>(message.UnknownTags);

    /// <inheritdoc cref="RemovalOf"/>
    public static UserLoginsData? LoginsOf(IApiMessage message) =>
        TaggedMessages.Read<UserLoginsData>(message.UnknownTags);
}
