using KRaftSharp.Broker.Events;
using KRaftSharp.Broker.Watching.Clients;
using KRaftSharp.Quorum.Acls;

namespace KRaftSharp.Server.Admin.Activity;

/// <summary>Filters the cluster's events and clients for one user, the reader. The reader sees those whose resources it
/// may describe, and the refusals of its own requests.</summary>
/// <param name="principal">Null for the holder of a token.</param>
internal sealed class ActivityReader(string? principal, Func<AclOperation, AclResourceType, string, bool> allows)
{
    private readonly bool _describesCluster =
        allows(AclOperation.Describe, AclResourceType.Cluster, AclRule.ClusterName);

    /// <summary>Returns null for an event that the reader must not see.</summary>
    public NodeEvent? View(NodeEvent one)
    {
        AclOperation operation = one.ShowsConfigs ? AclOperation.DescribeConfigs : AclOperation.Describe;
        bool isOfCluster = one is { Topic: null, Group: null, TransactionalId: null };
        bool isVisible = Allows(operation, AclResourceType.Cluster, isOfCluster ? AclRule.ClusterName : null)
            && (_describesCluster || !one.NeedsCluster)
            && Allows(one.ShowsSchemas ? AclOperation.Read : operation, AclResourceType.Topic, one.Topic)
            && Allows(operation, AclResourceType.Group, one.Group)
            && Allows(operation, AclResourceType.TransactionalId, one.TransactionalId);
        if (!isVisible)
        {
            return one is { WhatForAuthor: { } what, User: { } user } && user == principal
                ? one with { What = what }
                : null;
        }

        return Knows(one.User) ? one : one with { User = null, Host = null };
    }

    /// <summary>Returns null for another user's client that uses nothing which the reader may describe.</summary>
    public ClientReport? View(ClientReport one)
    {
        ClientReport seen = one with
        {
            Writes = Visible(AclResourceType.Topic, one.Writes),
            Reads = Visible(AclResourceType.Topic, one.Reads),
            Groups = Visible(AclResourceType.Group, one.Groups),
            LastError = one.LastError is { } error ? View(error) : null,
        };
        if (Knows(one.User))
        {
            return seen;
        }

        return seen is { Writes: [], Reads: [], Groups: [], LastError: null }
            ? null
            : seen with { User = null, Host = null, LastThrottle = null };
    }

    private bool Knows(string? user) => _describesCluster || (user is not null && user == principal);

    private bool Allows(AclOperation operation, AclResourceType type, string? name) =>
        name is null || allows(operation, type, name);

    private ClientUse[] Visible(AclResourceType type, IEnumerable<ClientUse> uses) =>
        [.. uses.Where(use => allows(AclOperation.Describe, type, use.Name))];
}
