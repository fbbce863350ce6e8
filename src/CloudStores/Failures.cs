using KRaftSharp.Log.Remote;
using KRaftSharp.Protocol;

namespace KRaftSharp.CloudStores;

/// <summary>The rules for errors that all clouds share.</summary>
internal static class Failures
{
    /// <summary>Returns the cause of a response whose code is not known.</summary>
    public static ObjectStoreError OfStatus(int status) => status switch
    {
        401 or 403 => ObjectStoreError.Denied,
        507 => ObjectStoreError.Full,
        _ => ErrorJudge.CanPass(status, HttpService.Store) ? ObjectStoreError.Unavailable : ObjectStoreError.Rejected,
    };

    /// <summary>Returns the cause for a login that got no token: an outage, or else a refusal.</summary>
    public static ObjectStoreError OfLogin(bool canPass) =>
        canPass ? ObjectStoreError.Unavailable : ObjectStoreError.Denied;

    // Returns the text for a failed request. The innermost exception names the cause. If an HttpRequestException
    // repeats that cause, its text is preferred, because it also names the address.
    public static string DetailOf(Exception error)
    {
        string cause = ErrorJudge.CausesOf(error).Last().Message;
        return ErrorJudge.CausesOf(error).OfType<HttpRequestException>().Select(inner => inner.Message)
            .FirstOrDefault(text => text.Contains(cause, StringComparison.Ordinal), cause);
    }
}
