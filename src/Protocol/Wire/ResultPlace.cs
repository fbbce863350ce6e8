namespace KRaftSharp.Protocol;

/// <summary>The subject of one error code in a response. Whatever the response does not name is null.</summary>
public record struct ResultPlace
{
    /// <summary>False for the result of the whole request.</summary>
    public bool IsItem { get; set; }

    /// <summary>Empty in the versions that have only <see cref="TopicId"/>.</summary>
    public string? Topic { get; set; }

    public Uuid TopicId { get; set; }

    public int? Partition { get; set; }

    public string? Group { get; set; }

    public string? TransactionalId { get; set; }

    /// <summary>The name of anything else, such as a user or a resource with configs.</summary>
    public string? Name { get; set; }

    public sbyte ResourceType { get; set; }
}

/// <summary>Receives the error codes of a response, <see cref="ErrorCode.None"/> included.</summary>
public interface IResultVisitor
{
    void Visit(in ResultPlace place, ErrorCode errorCode, string? message);
}

/// <summary>A response. The walk over its results is generated, and allocates nothing.</summary>
public interface IApiResponse
{
    /// <param name="place">What is known from the request.</param>
    void VisitResults(IResultVisitor visitor, ResultPlace place);
}

/// <summary>A request that names one group or transactional id, which its response does not repeat.</summary>
public interface IOwnedRequest
{
    ResultPlace Owner { get; }
}
