using KRaftSharp.Client.Admin;
using KRaftSharp.Operations;
using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Server.Admin.Budget;

namespace KRaftSharp.Server.Admin.Http;

/// <summary>Rejects a request with an HTTP status and the body <c>{error_code, message}</c>.</summary>
internal sealed class AdminHttpException(int status, int code, string message) : Exception(message)
{
    /// <summary>The code for a caller that has used up its share of a limit.</summary>
    public const int LimitCode = 50302;

    public int Status => status;

    /// <summary>The error code of the Confluent REST API: usually the status followed by two digits.</summary>
    public int Code => code;

    /// <summary>The Kafka error behind the status, if there is one.</summary>
    public ErrorCode Error { get; private init; }

    /// <summary>True if the request exceeded a limit of size or of use.</summary>
    public bool IsOverLimit => status == 413 || code == LimitCode;

    /// <summary>True if this node need not retry, because only an operator can remove the cause.</summary>
    public bool IsLasting { get; private init; }

    /// <summary>Creates the exception for a request that fails because there is no active controller.</summary>
    public static AdminHttpException Outage(string message)
    {
        (int status, int code) = KafkaErrorMap.StatusOf(ErrorCode.NotController);
        return new AdminHttpException(status, code, message) { Error = ErrorCode.NotController, IsLasting = true };
    }

    /// <summary>Creates the exception for a read that fails in a broker's tiered storage.</summary>
    public static AdminHttpException OfStore(ErrorCode error, string failure)
    {
        (int status, int code) = KafkaErrorMap.StatusOf(ErrorCode.ReplicaNotAvailable);
        string cause = error == ErrorCode.RequestTimedOut
            ? "The store is too slow, or the quota of remote fetches is used up"
            : "The broker's log and the health check show the cause";
        return new AdminHttpException(status, code, $"{failure}. {cause}") { Error = error, IsLasting = true };
    }

    /// <summary>Converts a <see cref="BudgetException"/> and counts it. Returns one of this type as it is.</summary>
    public static AdminHttpException Of(Exception rejection, HttpBudget budget)
    {
        if (rejection is not BudgetException error)
        {
            return (AdminHttpException)rejection;
        }

        budget.CountRejection(error.Limit);
        return error.IsTemporary ? new(503, LimitCode, error.Message) : new(413, 41301, error.Message);
    }

    public static AdminHttpException Of(RefusalException refusal) => Of(
        refusal.Error, $"{char.ToUpperInvariant(refusal.Message[0])}{refusal.Message[1..]}; {refusal.Remedy}");

    public static AdminHttpException BadRequest(string message) => new(400, 40002, message);

    /// <summary>Creates the exception for a change whose request describes a state that no longer holds.</summary>
    public static AdminHttpException Outdated(string difference, int status = 409) =>
        new(status, (status * 100) + 2, $"{difference}. Nothing was changed");

    public static AdminHttpException NotFound(string message) => new(404, 404, message);

    public static AdminHttpException NoTopic(string name) =>
        Of(ErrorCode.UnknownTopicOrPartition, $"There is no topic {name}");

    public static AdminHttpException NoPartition(TopicImage topic, int partition) => Of(
        ErrorCode.UnknownTopicOrPartition,
        $"Topic {topic.Name} has no partition {partition}. It has {Amounts.Of(topic.Partitions.Count, "partition")}, "
        + "numbered from 0");

    /// <summary>Creates the exception for a Kafka error.</summary>
    /// <param name="message">The broker's message. If it is empty, Kafka's default text for the error is used.</param>
    public static AdminHttpException Of(ErrorCode error, string? message)
    {
        (int status, int code) = KafkaErrorMap.StatusOf(error);
        string text = string.IsNullOrEmpty(message) ? ErrorCodes.Message(error) : message;
        return new AdminHttpException(status, code, text) { Error = error };
    }

    /// <exception cref="AdminHttpException">The outcome is an error.</exception>
    public static T ValueOf<T>(Outcome<T> outcome) =>
        outcome.IsOk ? outcome.Value : throw Of(outcome.Error, outcome.Message);

    /// <exception cref="AdminHttpException"><paramref name="error"/> is not <c>None</c>.</exception>
    public static void ThrowIf(ErrorCode error, string? message = null)
    {
        if (error != ErrorCode.None)
        {
            throw Of(error, message);
        }
    }
}
