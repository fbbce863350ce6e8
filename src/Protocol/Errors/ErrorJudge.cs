using System.Net.Sockets;
using System.Security.Authentication;

namespace KRaftSharp.Protocol;

/// <summary>Decides whether an error can pass, that is, whether it is transient and a retry makes sense, or whether a
/// person must act. It has the one rule for each kind of service: clusters, logins, object stores, token services and
/// registries.</summary>
public static class ErrorJudge
{
    /// <summary>True if a cluster's error can be transient. That includes UNKNOWN_SERVER_ERROR, because a broker
    /// reports a failed read from tiered storage with that code (KIP-405).</summary>
    public static bool CanPass(ErrorCode error) =>
        ErrorCodes.IsRetriable(error) || error is ErrorCode.UnknownServerError or ErrorCode.BrokerNotAvailable;

    /// <summary>True if a refused login can succeed later. This is judged by the broker's text, because a busy Amazon
    /// MSK broker sends the same error code as for a wrong password.</summary>
    public static bool CanLoginPass(string? message) =>
        message?.Contains("Too many connects", StringComparison.OrdinalIgnoreCase) == true;

    /// <summary>Judges the status of an HTTP response.</summary>
    public static bool CanPass(int status, HttpService service) => (status, service) switch
    {
        (501 or 505, _) => false,

        // MinIO gives 499 for a cut-off request.
        (408 or 429 or >= 499, _) => true,

        // A proxy responds with 404 while the store behind it restarts. A success status is judged here only if the
        // body of the response was cut off.
        (404 or < 300, HttpService.Store) => true,

        // Azure responds with 404 or 410 while it updates the token service of a virtual machine.
        (404 or 410, HttpService.CloudTokens) => true,

        // Kafka's client also retries every status outside this range.
        (_, HttpService.OAuth) => status is < 400 or > 415,
        _ => false,
    };

    /// <summary>True if a failed HTTP call can succeed later, judged by the exception and its causes. An error that
    /// does not come from the network counts as permanent.</summary>
    public static bool CanPass(Exception error, HttpService service)
    {
        bool isOfNetwork = false;
        foreach (Exception cause in CausesOf(error))
        {
            switch (cause)
            {
                case HttpRequestException { StatusCode: { } status }:
                    return CanPass((int)status, service);
                case AuthenticationException:
                    return false;
                case HttpRequestException or HttpIOException or SocketException or TimeoutException
                    or OperationCanceledException:
                case IOException when service == HttpService.OAuth: // a cloud's SDK throws it for a missing key file
                    isOfNetwork = true;
                    break;
            }
        }

        return isOfNetwork;
    }

    /// <summary>Returns an exception and those inside it, because libraries wrap a cause several times.</summary>
    public static IEnumerable<Exception> CausesOf(Exception error)
    {
        for (Exception? cause = error; cause is not null; cause = cause.InnerException)
        {
            yield return cause;
        }
    }
}
