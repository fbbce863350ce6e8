using KRaftSharp.Protocol;

namespace KRaftSharp.Mirror.State;

/// <summary>An operation of a mirror or a restore was refused or has failed. The message is for users.</summary>
internal sealed class MirrorException(ErrorCode error, string message) : Exception(message)
{
    public ErrorCode Error => error;

    /// <summary>Turns an error that a retry cannot fix into the refusal of a promotion.</summary>
    public MirrorException ForPromotion() =>
        ErrorCodes.IsRetriable(error) ? this : new(ErrorCode.PolicyViolation, $"No topic was promoted. {Message}");
}
