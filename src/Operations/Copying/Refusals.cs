using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Protocol;

namespace KRaftSharp.Operations.Copying;

/// <summary>Tells a request that a cluster lacks or forbids, which costs only its part of a copy, from an outage.
/// </summary>
internal static class Refusals
{
    /// <summary>True for each final error of a cluster that responds. Each make has its own code: Apache Ranger's is
    /// UNKNOWN_SERVER_ERROR.</summary>
    public static bool Has(ErrorCode error) => !ErrorCodes.IsRetriable(error)
        && error is not (ErrorCode.None or ErrorCode.BrokerNotAvailable or ErrorCode.SaslAuthenticationFailed);

    /// <summary>Returns a refusal as a result. An outage stays an exception.</summary>
    public static async Task<Outcome<T>> CatchAsync<T>(Task<T> call)
    {
        try
        {
            return Outcome.Of(await call);
        }
        catch (KafkaException error) when (Has(error.Code))
        {
            return Outcome.Failed<T>(error.Code, error.Message);
        }
    }

    public static string TextOf(ApiKey request, Outcome refusal) =>
        $"the cluster refuses {request}: {refusal.Text.TrimEnd('.')} ({ErrorCodes.KafkaName(refusal.Error)})";
}
