using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Responses;

namespace KRaftSharp.Testing.Faults;

/// <summary>Checks that a fault which a test injects for one API can have an effect. A fault for an API that only nodes
/// send would never hit, so it throws at once, with the reason.</summary>
internal static class ClientApis
{
    private const string OnlyNodes = "only nodes send it; use Partition or Isolate";

    /// <exception cref="ArgumentException">No client's request of that API reaches a handler.</exception>
    public static void Require(ApiKey api)
    {
        string? reason = api switch
        {
            ApiKey.SaslHandshake or ApiKey.SaslAuthenticate =>
                "authentication comes before all faults; use a wrong password",
            ApiKey.InitializeShareGroupState or ApiKey.ReadShareGroupState or ApiKey.WriteShareGroupState
                or ApiKey.DeleteShareGroupState or ApiKey.ReadShareGroupStateSummary => OnlyNodes,
            _ => ApiTable.Get(api)?.Listeners.HasFlag(ApiListeners.Broker) == true ? null : OnlyNodes,
        };
        if (reason is not null)
        {
            throw new ArgumentException($"no fault can hit {api}: {reason}", nameof(api));
        }
    }

    /// <exception cref="ArgumentException">A client could not see that error.</exception>
    public static void RequireError(ApiKey api, ErrorCode error)
    {
        if (error == ErrorCode.None)
        {
            throw new ArgumentException("None is no error", nameof(error));
        }

        try
        {
            Require(api);
            ErrorResponses.Create(MessageFactory.NewRequest(api)!, error);
        }
        catch (NotSupportedException refusal)
        {
            throw new ArgumentException($"{refusal.Message}; use DropRequest", nameof(api), refusal);
        }
    }
}
