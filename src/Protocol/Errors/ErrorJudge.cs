using System.Net.Sockets;
using System.Security.Authentication;

namespace KRaftSharp.Protocol;

/// <summary>Decides whether an error can pass by waiting, so that a retry makes sense, or needs a person. It has the
/// one rule for each kind of service: clusters, logins, object stores, token services and registries.</summary>
public static class ErrorJudge
{
    /// <summary>Judges the error of a cluster. A failed read of the tier is an UNKNOWN_SERVER_ERROR (KIP-405).
    /// </summary>
    public static bool CanPass(ErrorCode error) =>
        ErrorCodes.IsRetriable(error) || error is ErrorCode.UnknownServerError or ErrorCode.BrokerNotAvailable;

    /// <summary>Judges a refused login by the broker's text, because Amazon MSK gives the code of a wrong password
    /// when it is busy.</summary>
    public static bool CanLoginPass(string? message) =>
        message?.Contains("Too many connects", StringComparison.OrdinalIgnoreCase) == true;

    /// <summary>Judges the status of an HTTP response.</summary>
    public static bool CanPass(int status, HttpService service) => (status, service) switch
    {
        (501 or 505, _) => false,

        // MinIO gives 499 for a cut-off request.
        (408 or 429 or >= 499, _) => true,

        // A proxy gives 404 while the store behind it restarts. A success comes here if its body was cut off.
        (404 or < 300, HttpService.Store) => true,

        // Azure gives both while it updates the service of a virtual machine.
        (404 or 410, HttpService.CloudTokens) => true,

        // Kafka's client repeats these too.
        (_, HttpService.OAuth) => status is < 400 or > 415,
        _ => false,
    };

    /// <summary>Judges a failed HTTP call by its causes. One that does not come from the network cannot pass.</summary>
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
