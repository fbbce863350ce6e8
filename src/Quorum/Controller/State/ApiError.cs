using KRaftSharp.Protocol;

namespace KRaftSharp.Quorum.Controller.State;

/// <summary>The error code and optional message for one item of a request.</summary>
internal readonly record struct ApiError(ErrorCode Code, string? Message = null)
{
    public static ApiError None => default;

    public bool IsFailure => Code != ErrorCode.None;

    /// <summary>The message, or Kafka's default message for the code.</summary>
    public string? MessageOrDefault => Message ?? (IsFailure ? ErrorCodes.KafkaMessage(Code) : null);
}
