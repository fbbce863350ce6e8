using System.Globalization;

namespace KRaftSharp.Operations.Copying;

/// <summary>The text for the time of a restore point.</summary>
internal static class PointTime
{
    private static readonly long MaxMs = DateTimeOffset.MaxValue.ToUnixTimeMilliseconds();

    /// <summary>Returns a time as <c>--until</c> takes it, to the millisecond.</summary>
    public static string TextOf(long timeMs) => DateTimeOffset.FromUnixTimeMilliseconds(Math.Clamp(timeMs, 0, MaxMs))
        .ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture);
}
