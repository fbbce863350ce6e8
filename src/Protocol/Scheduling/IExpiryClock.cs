namespace KRaftSharp.Protocol.Scheduling;

/// <summary>A <see cref="TimeProvider"/> that knows when its wall clock may be wrong.</summary>
public interface IExpiryClock
{
    /// <inheritdoc cref="TimeExtensions.ExpiryClockMs"/>
    long ExpiryMs { get; }
}
