namespace KRaftSharp.Protocol.Responses;

/// <summary>One error code of a response.</summary>
public readonly record struct ResponseResult(ResultPlace Place, ErrorCode Error, string? Message);

/// <summary>Lists the results of any response, whatever its shape.</summary>
public static class ResponseResults
{
    /// <summary>Returns the results in the order of the response, successes included.</summary>
    public static List<ResponseResult> Of(IApiMessage? response)
    {
        Collector collector = new();
        (response as IApiResponse)?.VisitResults(collector, default);
        return collector.Results;
    }

    private sealed class Collector : IResultVisitor
    {
        public List<ResponseResult> Results { get; } = [];

        public void Visit(in ResultPlace place, ErrorCode errorCode, string? message) =>
            Results.Add(new(place, errorCode, message));
    }
}
