using KRaftSharp.Broker.Events;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Security;
using KRaftSharp.Quorum.Acls;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Broker.Watching.Changes;

/// <summary>Describes the requests that change ACLs, users, tokens, features and nodes as <see cref="Change"/>s, for
/// the <see cref="ChangeWatch"/>.</summary>
internal static class ClusterChanges
{
    private static readonly ChangeVerb Add = new("added", "add");
    private static readonly ChangeVerb Remove = new("removed", "remove");
    private static readonly ChangeVerb Unregister = new("unregistered", "unregister it");
    private static readonly ChangeVerb SetPassword = new("set the password for", "set the password for");
    private static readonly ChangeVerb RemovePassword = new("removed the password for", "remove the password for");

    /// <summary>Returns null for any other request.</summary>
    public static IEnumerable<Change>? Of(IApiMessage request, FeaturesImage features) => request switch
    {
        CreateAclsRequest create => create.Creations.Select((one, index) => new Change(
            AclsOf(one.ResourceType, one.ResourceName, one.ResourcePatternType), Add, Change.KeyAt(index),
            Rule(one.PermissionType, one.Principal, one.Operation, one.Host))),
        DeleteAclsRequest delete => delete.Filters.Select((one, index) => new Change(
            AclsOf(one.ResourceTypeFilter, one.ResourceNameFilter, one.PatternTypeFilter), Remove, Change.KeyAt(index),
            Rule(one.PermissionType, one.PrincipalFilter, one.Operation, one.HostFilter))
        {
            IsIdle = true, // the response says which ACLs have matched
        }),
        AlterUserScramCredentialsRequest when OwnMessages.UserRemoval.Read(request.UnknownTags) is { } removal =>
            [new(Change.Of($"user {removal.User}"), ChangeVerb.Delete, removal.User) { IsIdle = true }],
        AlterUserScramCredentialsRequest users =>
        [
            .. users.Upsertions.Select(static one => Password(one.Name, SetPassword, one.Mechanism)),
            .. users.Deletions.Select(static one => Password(one.Name, RemovePassword, one.Mechanism)),
        ],
        UpdateFeaturesRequest update => update.FeatureUpdates.Select(one => new Change(
            Change.Of($"feature {one.Feature}"), ChangeVerb.Alter, one.Feature,
            $"the level from {features.LevelOf(one.Feature)} to {one.MaxVersionLevel}")),
        UnregisterBrokerRequest one => [new(Change.Of($"broker {one.BrokerId}"), Unregister, null)],
        UnregisterControllerRequest one => [new(Change.Of($"controller {one.ControllerId}"), Unregister, null)],
        AddRaftVoterRequest one => [new(Change.Of("quorum"), Add, null, $"voter {one.VoterId}")],
        RemoveRaftVoterRequest one => [new(Change.Of("quorum"), Remove, null, $"voter {one.VoterId}")],
        CreateDelegationTokenRequest => [new(Change.Of("delegation tokens"), Add, null, "a token")],
        ExpireDelegationTokenRequest => [new(Change.Of("delegation tokens"), ChangeVerb.Alter, null, "an expiry")],
        _ => null,
    };

    /// <summary>Returns what a request has removed, where only its response can say so.</summary>
    /// <param name="about">The object of the request.</param>
    public static IEnumerable<Change> Removed(IApiMessage? response, NodeEvent about) => response switch
    {
        DeleteAclsResponse acls => Removed(acls),
        AlterUserScramCredentialsResponse when OwnMessages.UserRemoval.Read(response.UnknownTags) is { } found =>
            found.Mechanisms.Select(static name => $"the password for {name}")
                .Concat(found.TokenIds.Count > 0 ? [EventText.Count(found.TokenIds.Count, "token")] : [])
                .Select(text => new Change(about, Remove, null, text)),
        _ => [],
    };

    private static IEnumerable<Change> Removed(DeleteAclsResponse response) =>
        from filter in response.FilterResults
        from one in filter.MatchingAcls
        where one.ErrorCode == ErrorCode.None
        select new Change(
            AclsOf(one.ResourceType, one.ResourceName, one.PatternType), Remove, null,
            Rule(one.PermissionType, one.Principal, one.Operation, one.Host));

    private static Change Password(string user, ChangeVerb verb, sbyte mechanism) =>
        new(Change.Of($"user {user}"), verb, user, ScramAlgorithm.Find(mechanism)?.Name ?? "an unknown mechanism");

    private static NodeEvent AclsOf(sbyte resourceType, string? name, sbyte patternType)
    {
        var type = (AclResourceType)resourceType;
        string? literal = (AclPatternType)patternType == AclPatternType.Literal ? name : null;
        string named =
            name is null ? "" : $" {name}{((AclPatternType)patternType == AclPatternType.Prefixed ? "*" : "")}";
        return Change.Of($"ACLs of {EventText.NameOf(type).ToLowerInvariant()}{named}") with
        {
            NeedsCluster = true,
            Topic = type == AclResourceType.Topic ? literal : null,
            Group = type == AclResourceType.Group ? literal : null,
        };
    }

    private static string Rule(sbyte permission, string? principal, sbyte operation, string? host) =>
        $"{EventText.NameOf((AclPermission)permission)} {EventText.NameOf((AclOperation)operation)} for "
        + EventLog.Cut(principal ?? "anybody") + (host is null or AclRule.Wildcard ? "" : $" at {EventLog.Cut(host)}");
}
