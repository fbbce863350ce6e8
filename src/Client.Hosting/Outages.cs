using KRaftSharp.Client.Consumer;
using KRaftSharp.Protocol;

namespace KRaftSharp.Client.Hosting;

/// <summary>Tells a failure of the surroundings from a failure of the record.</summary>
internal static class Outages
{
    /// <summary>True if the exception of a handler or a deserializer says nothing about its record.</summary>
    public static bool Include(Exception error) => Include(error, error is RecordDeserializationException);

    private static bool Include(Exception? error, bool isOfDeserializer) => error switch
    {
        null => false,

        // The content of a record that the handler sends can cause these two.
        KafkaException { Code: ErrorCode.UnknownServerError or ErrorCode.CorruptMessage } => false,
        ITransientError known => known.IsTransient,
        HttpRequestException http when isOfDeserializer =>
            (int?)http.StatusCode is null or 401 or 403 or 408 or 429 or >= 500,
        _ => Include(error.InnerException, isOfDeserializer),
    };
}
