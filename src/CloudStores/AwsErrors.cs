using Amazon.Runtime;
using Amazon.Runtime.Internal;
using KRaftSharp.Log.Remote;
using KRaftSharp.Protocol;

namespace KRaftSharp.CloudStores;

/// <summary>Finds the cause in an exception of AWS's SDK.</summary>
internal static class AwsErrors
{
    /// <inheritdoc cref="ICloudApi.Explain"/>
    public static (ObjectStoreError Error, string Detail)? OfStore(Exception error) => error switch
    {
        ObjectStoreException known => (known.Error, known.Message),
        AmazonServiceException { StatusCode: not 0 } response =>
            (CauseOf(response), RegionAdvice(response) + TextOf(response)),
        _ => null,
    };

    /// <summary>Explains why a login has no keys.</summary>
    public static (ObjectStoreError Error, string Detail) OfLogin(Exception error)
    {
        if (ErrorJudge.CausesOf(error).OfType<AmazonServiceException>().FirstOrDefault(one => one.StatusCode != 0)
            is { } response)
        {
            return (Failures.OfLogin(CauseOf(response) == ObjectStoreError.Unavailable),
                $"the role was not granted: {TextOf(response)}");
        }

        // If the service that gives a machine or a container its role fails, the SDK throws an AmazonServiceException
        // without an HTTP status. That counts as an outage.
        bool canPass = error is AmazonServiceException || ErrorJudge.CanPass(error, HttpService.CloudTokens);
        string advice = error is AmazonClientException { InnerException: null }
            ? "set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, a profile or a role. "
            : "";
        return (Failures.OfLogin(canPass), $"no AWS credentials: {advice}{Failures.DetailOf(error)}");
    }

    private static ObjectStoreError CauseOf(AmazonServiceException error) => error.ErrorCode switch
    {
        "NoSuchKey" => ObjectStoreError.Missing,
        "NoSuchBucket" or "InvalidBucketName" => ObjectStoreError.NoStore,
        "InvalidObjectState" => ObjectStoreError.Archived,
        "QuotaExceeded" or "XMinioAdminBucketQuotaExceeded" => ObjectStoreError.Full,
        "ExpiredToken" or "InvalidToken" or "TokenRefreshRequired" => ObjectStoreError.Denied,
        "RequestTimeTooSkewed" => ObjectStoreError.Rejected,

        // These errors are transient, even those whose HTTP status says that the request was wrong.
        "RequestTimeout" or "IncompleteBody" or "BadDigest" or "XAmzContentSHA256Mismatch" or "OperationAborted"
            or "ConditionalRequestConflict" or "TemporaryRedirect" or "SlowDown" or "Throttling"
            or "ThrottlingException" or "KMS.ThrottlingException" or "RequestLimitExceeded"
            or "IDPCommunicationError" => ObjectStoreError.Unavailable,
        _ => Failures.OfStatus((int)error.StatusCode),
    };

    private static string RegionAdvice(AmazonServiceException error)
    {
        string? region = (error.InnerException as HttpErrorResponseException)?.Response
            .GetHeaderValue("x-amz-bucket-region");
        return (error.ErrorCode, region) switch
        {
            ("PermanentRedirect" or "AuthorizationHeaderMalformed" or "IllegalLocationConstraintException", [_, ..]) =>
                $"the bucket is in the region {region}, so set that region; ",
            ("PermanentRedirect", _) => "the bucket is in another region; ",
            _ => "",
        };
    }

    private static string TextOf(AmazonServiceException error) =>
        $"HTTP {(int)error.StatusCode} {error.ErrorCode}: {error.Message}";
}
