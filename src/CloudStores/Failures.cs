using System.Net.Sockets;
using KRaftSharp.Log.Remote;

namespace KRaftSharp.CloudStores;

/// <summary>The rules for errors that all clouds share.</summary>
internal static class Failures
{
    /// <summary>Returns the cause of a response whose code is not known.</summary>
    public static ObjectStoreError OfStatus(int status) => status switch
    {
        401 or 403 => ObjectStoreError.Denied,
        507 => ObjectStoreError.Full,

        // A proxy gives 404 while the store behind it restarts, and MinIO gives 499 for a cut-off request.
        404 or 408 or 429 or 499 => ObjectStoreError.Unavailable,
        (>= 300 and < 500) or 501 => ObjectStoreError.Rejected,
        _ => ObjectStoreError.Unavailable,
    };

    /// <summary>Returns the cause for a login that got no token: an outage, or else a refusal.</summary>
    public static ObjectStoreError OfLogin(bool canPass) =>
        canPass ? ObjectStoreError.Unavailable : ObjectStoreError.Denied;

    /// <summary>Returns an exception and those inside it, because the SDKs wrap a cause several times.</summary>
    public static IEnumerable<Exception> ChainOf(Exception error)
    {
        for (Exception? inner = error; inner is not null; inner = inner.InnerException)
        {
            yield return inner;
        }
    }

    public static bool IsOfNetwork(Exception error) => ChainOf(error).Any(inner => inner is HttpRequestException
        or HttpIOException or SocketException or TimeoutException or OperationCanceledException);

    // The exception of a connection names the address, and the innermost one the cause.
    public static string DetailOf(Exception error)
    {
        string cause = ChainOf(error).Last().Message;
        return ChainOf(error).OfType<HttpRequestException>().Select(inner => inner.Message)
            .FirstOrDefault(text => text.Contains(cause, StringComparison.Ordinal), cause);
    }
}
