namespace KRaftSharp.Protocol.Scheduling;

/// <summary>A <see cref="TimeProvider"/> that knows when its wall clock may be wrong. A clock that has jumped a year
/// ahead would let retention delete all records, so code that deletes by age takes the time from
/// <see cref="TimeExtensions.ExpiryClockMs"/>, which asks this interface.</summary>
public interface IExpiryClock
{
    /// <inheritdoc cref="TimeExtensions.ExpiryClockMs"/>
    long ExpiryMs { get; }
}
