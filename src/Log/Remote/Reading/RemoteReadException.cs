using KRaftSharp.Protocol;

namespace KRaftSharp.Log.Remote.Reading;

/// <summary>A failed read of a tiered log, with the error for the client.</summary>
public sealed class RemoteReadException(ErrorCode error, string message) : Exception(message)
{
    public ErrorCode Error => error;
}
