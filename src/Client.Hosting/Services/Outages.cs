using System.ComponentModel;
using System.Data.Common;
using System.Net.Sockets;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Protocol;

namespace KRaftSharp.Client.Hosting;

/// <summary>The strength of an exception's evidence for an outage. A later member is stronger.</summary>
internal enum OutageSign
{
    None,

    /// <summary>A server has not answered, which can concern only this record.</summary>
    Possible,

    /// <summary>A database's driver does not say whether its error is transient, so only other calls can tell.
    /// </summary>
    OfDatabase,

    /// <summary>A database's error is transient. A record can still cause it, as with a slow query.</summary>
    Likely,

    /// <summary>The exception says nothing about its record.</summary>
    Certain,
}

/// <summary>Judges from a handler's exception whether a dependency such as a database is down (an outage), or the
/// record itself is bad. In an outage the record should wait in its place, because each later record would fail too.
/// Where the exception does not settle it, <c>OutageJudge</c> decides from the results of other calls.</summary>
internal static class Outages
{
    /// <summary>True if the exception of a handler or a deserializer says nothing about its record.</summary>
    public static bool Include(Exception error) => SignOf(error) == OutageSign.Certain;

    /// <summary>Returns the default action of a resilient service.</summary>
    /// <param name="isOfBatch">True for a batch handler, whose failed calls change nothing and can be repeated.</param>
    public static RecordErrorAction ActionFor(Exception error, bool isOfBatch) => SignOf(error) switch
    {
        OutageSign.Certain => RecordErrorAction.Pause,
        OutageSign.None when error is RecordDeserializationException => RecordErrorAction.DeadLetter,
        OutageSign.None when !isOfBatch => RecordErrorAction.RetryInOrder,
        _ => RecordErrorAction.WaitOrRetryLater,
    };

    /// <summary>Returns the strongest sign in an exception and those inside it.</summary>
    public static OutageSign SignOf(Exception error) => SignOf(error, error is RecordDeserializationException);

    private static OutageSign SignOf(Exception error, bool isOfDeserializer) => error switch
    {
        // These two errors are no sign of an outage, because the content of a record that the handler sends can cause
        // them.
        KafkaException { Code: ErrorCode.UnknownServerError or ErrorCode.CorruptMessage } => OutageSign.None,
        RetryAfterException => OutageSign.None,
        ITransientError known => known.IsTransient ? OutageSign.Certain : OutageSign.None,
        HttpRequestException http when isOfDeserializer =>
            IsUnavailable(http) || (int?)http.StatusCode is 401 or 403 ? OutageSign.Certain : OutageSign.None,
        _ => Inside(error).Select(inner => SignOf(inner, isOfDeserializer)).Append(error switch
        {
            DbException database when database.IsTransient || HasNetworkCause(database) => OutageSign.Likely,

            // The SQLSTATE classes 22 and 23 mean invalid data and a violated constraint, which are the record's fault.
            // Any other error of a database may be an outage.
            DbException { SqlState: not ['2', '2' or '3', ..] } => OutageSign.OfDatabase,
            _ when isOfDeserializer => OutageSign.None,
            HttpRequestException http when IsUnavailable(http) => OutageSign.Possible,
            SocketException or TimeoutException => OutageSign.Possible,
            _ => OutageSign.None,
        }).Max(),
    };

    // SQL Server's driver never sets IsTransient, so the inner exceptions must show a failure of the network. The test
    // for Win32Exception includes SocketException, which derives from it.
    private static bool HasNetworkCause(Exception error) =>
        Inside(error).Any(static inner => inner is Win32Exception or TimeoutException || HasNetworkCause(inner));

    private static bool IsUnavailable(HttpRequestException error) =>
        (int?)error.StatusCode is null or 408 or 429 or >= 500;

    public static IEnumerable<Exception> Inside(Exception error) => error switch
    {
        AggregateException several => several.InnerExceptions,
        { InnerException: { } inner } => [inner],
        _ => [],
    };
}
