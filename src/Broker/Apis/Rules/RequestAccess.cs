using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Broker.Security.Authorization;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Responses;
using KRaftSharp.Quorum.Acls;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Broker.Apis.Rules;

/// <summary>A request on its way to its handler, with the checks and steps from which the rules of the
/// <see cref="AccessTable"/> are built.</summary>
/// <remarks>A check returns null if the operation is allowed. Every step calls the handler before its first await,
/// so requests still start in the order of their connection.</remarks>
internal readonly struct RequestAccess(
    Permissions permissions, RequestContext context, IApiMessage request, IRequestHandler handler,
    AccessServices services)
{
    public Permissions Permissions => permissions;

    public RequestContext Context => context;

    public IApiMessage Request => request;

    public AccessServices Services => services;

    public short Version => context.Version;

    public TopicsImage Topics => services.Image().Topics;

    /// <summary>The same checks, but logged only at TRACE. Use it where a denial is no error, as when a list omits the
    /// topics that the caller may not see.</summary>
    public RequestAccess Silent => new(permissions.Silent, context, request, handler, services);

    /// <summary>Removes the denied items from a list of the request, and returns them; null if there are none.
    /// </summary>
    public static List<(T Item, Denial Denial)>? TakeDenied<T>(List<T> items, Func<T, Denial?> check)
    {
        List<(T, Denial)>? denied = null;
        int kept = 0;
        for (int i = 0; i < items.Count; i++)
        {
            if (check(items[i]) is { } denial)
            {
                (denied ??= []).Add((items[i], denial));
            }
            else
            {
                items[kept++] = items[i];
            }
        }

        items.RemoveRange(kept, items.Count - kept);
        return denied;
    }

    public Denial? Cluster(AclOperation operation) => permissions.AllowsCluster(operation) ? null : Denial.Cluster;

    public Denial? Group(AclOperation operation, string id) =>
        permissions.Allows(operation, AclResourceType.Group, id) ? null : Denial.Group;

    public Denial? TransactionalId(AclOperation operation, string id) =>
        permissions.Allows(operation, AclResourceType.TransactionalId, id) ? null : Denial.TransactionalId;

    public Denial? Topic(AclOperation operation, string name, int partitions = 1) =>
        permissions.Allows(operation, AclResourceType.Topic, name, partitions) ? null : Denial.Topic;

    /// <summary>Checks a topic by name or by id, depending on the version. An unknown id is rejected here. If it were
    /// passed on, the handler might know the topic a moment later, and serve it without a check.</summary>
    public Denial? Topic(AclOperation operation, string name, Uuid id, short firstVersionWithId, int partitions = 1) =>
        Version < firstVersionWithId ? Topic(operation, name, partitions) : TopicById(operation, id, partitions);

    private Denial? TopicById(AclOperation operation, Uuid id, int partitions) =>
        Topics.TryGet(id, out TopicImage? topic) ? Topic(operation, topic.Name, partitions) : Denial.UnknownTopicId;

    /// <summary>Requires CREATE on the cluster or the topic.</summary>
    public Denial? CreateTopic(string name) =>
        Silent.Cluster(AclOperation.Create) is null ? null : Topic(AclOperation.Create, name);

    /// <summary>Requires DESCRIBE on all of the topics.</summary>
    public Denial? DescribeAll(IEnumerable<string>? topics)
    {
        Denial? denial = null;
        foreach (string topic in topics?.Distinct() ?? [])
        {
            denial = Topic(AclOperation.Describe, topic) ?? denial;
        }

        return denial;
    }

    /// <summary>True if a list in a response must omit the topic.</summary>
    public bool Hides(string topic) => Silent.Topic(AclOperation.Describe, topic) is not null;

    /// <summary>Has the handler check the topics that the request does not name: those of a session or a regular
    /// expression.</summary>
    public void FilterTopics(AclOperation operation)
    {
        Permissions own = permissions;
        context.TopicFilter = (topic, partitions) => own.Allows(operation, AclResourceType.Topic, topic, partitions);
    }

    public ValueTask<IApiMessage?> Pass() => handler.HandleAsync(context, request);

    public ValueTask<IApiMessage?> PassUnless(Denial? denial) => denial is null ? Pass() : Reject(denial);

    /// <summary>Calls the handler, then edits its response.</summary>
    public async ValueTask<IApiMessage?> PassAsync<TResponse>(Action<TResponse> edit)
        where TResponse : IApiMessage
    {
        IApiMessage? response = await Pass();
        if (response is not null)
        {
            edit((TResponse)response);
        }

        return response;
    }

    public ValueTask<IApiMessage?> Reject(Denial denial)
    {
        context.IsDenied = true;
        return new(CloseIfUnacknowledged() ? null : ErrorResponse(denial));
    }

    public IApiMessage ErrorResponse(Denial denial) =>
        ErrorResponses.Create(request, denial.Error, denial.Message, Version);

    /// <summary>Passes the allowed items of the request, and adds an error for each of the others to the response.
    /// </summary>
    /// <param name="items">The request's own list.</param>
    /// <param name="edit">Edits the results of the allowed items.</param>
    public ValueTask<IApiMessage?> PassAllowed<TItem, TResponse, TResult>(
        List<TItem> items, Func<TItem, Denial?> check, Func<TResponse, List<TResult>> resultsOf,
        Action<TResponse>? edit = null)
        where TResponse : IApiMessage =>
        TakeDenied(items, check) switch
        {
            { } denied => PassWithErrors(items, denied, resultsOf, edit),
            null => edit is null ? Pass() : PassAsync(edit),
        };

    private ValueTask<IApiMessage?> PassWithErrors<TItem, TResponse, TResult>(
        List<TItem> items, List<(TItem Item, Denial Denial)> denied, Func<TResponse, List<TResult>> resultsOf,
        Action<TResponse>? edit)
        where TResponse : IApiMessage
    {
        // To build the errors, fill the request's list with only the denied items, and take the results from an error
        // response to that request. Afterwards the list gets the allowed items back.
        TItem[] allowed = [.. items];
        List<TResult> errors = [];
        foreach (IGrouping<Denial, TItem> same in denied.GroupBy(static one => one.Denial, static one => one.Item))
        {
            items.Clear();
            items.AddRange(same);
            errors.AddRange(resultsOf((TResponse)ErrorResponse(same.Key)));
        }

        items.Clear();
        items.AddRange(allowed);
        CloseIfUnacknowledged();
        return PassAsync((TResponse response) =>
        {
            edit?.Invoke(response);
            resultsOf(response).AddRange(errors);
        });
    }

    /// <summary>Closes the connection of a producer with acks=0, which has no other way to see an error.</summary>
    private bool CloseIfUnacknowledged()
    {
        if (request is not ProduceRequest { Acks: 0 })
        {
            return false;
        }

        context.CloseConnection();
        return true;
    }
}
