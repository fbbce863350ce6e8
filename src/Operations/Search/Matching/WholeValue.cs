using System.Buffers;
using System.Globalization;
using System.Text;

namespace KRaftSharp.Operations.Search.Matching;

/// <summary>A searched text that is a whole UUID or a whole time, which records spell in several ways. Thread-safe.
/// </summary>
/// <remarks>SQL Server shows a UUID in capitals, and .NET writes it in small letters. A user types
/// <c>2027-01-02T10:00:00Z</c>, and a record has <c>2027-01-02 11:00:00.000+01:00</c> or 1798884000000.</remarks>
internal sealed class WholeValue
{
    // Positions in 2027-01-02T10:00:00.
    private const int DateLength = 10;
    private const int MinutesAt = 14;
    private const int ShortestTime = 16;
    private const int SecondsEnd = 19;

    private const int ZoneStepMinutes = 15;

    // The milliseconds of a time before 1974 have so few digits that other numbers contain them.
    private const long MinUnixMs = 100_000_000_000;

    private static readonly SearchValues<byte> ClockBytes = SearchValues.Create("0123456789:.+-Z"u8);

    private readonly byte[][] _spellings;
    private readonly JsonTime? _time;

    // The start that the dates of the time share in all zones, such as 2027-01-0, and its minute within a quarter of an
    // hour, which no zone changes. Together they rule out most other times without parsing them.
    private readonly byte[] _dateStart = [];
    private readonly int _minute;

    private WholeValue(Guid id) => _spellings = Array.ConvertAll(
        [$"{id:D}", $"{id:N}", $"{id:D}".ToUpperInvariant(), $"{id:N}".ToUpperInvariant()], Encoding.UTF8.GetBytes);

    private WholeValue(JsonTime time)
    {
        decimal seconds = time.Seconds - (time.Zone ?? 0);
        decimal unixMs = 1000 * (seconds - (DateTime.UnixEpoch.Ticks / TimeSpan.TicksPerSecond));
        bool hasUnixMs = unixMs >= MinUnixMs && decimal.IsInteger(unixMs);
        _spellings = hasUnixMs ? [Encoding.UTF8.GetBytes($"{(long)unixMs}")] : [];
        _time = time;
        _minute = (int)((long)(time.Seconds / 60) % ZoneStepMinutes);
        int day = (int)(seconds / TimeSpan.SecondsPerDay);
        byte[] first = DateOf(day - 1);
        _dateStart = first[..Math.Max(1, first.AsSpan().CommonPrefixLength(DateOf(day + 1)))];
    }

    public bool IsTime => _time is not null;

    /// <summary>Returns null for any other text.</summary>
    public static WholeValue? Of(string text) => JsonTime.Parse(Encoding.UTF8.GetBytes(text)) switch
    {
        { HasDate: true, HasTime: true } time => new(time),
        _ => Guid.TryParse(text, out Guid id) ? new(id) : null,
    };

    /// <summary>Returns false if no part of the bytes is this value, even without the escapes of JSON.</summary>
    public bool MayOccurIn(ReadOnlySpan<byte> bytes) => HasSpelling(bytes) || MoveToTime(ref bytes);

    public bool IsIn(ReadOnlySpan<byte> bytes)
    {
        for (ReadOnlySpan<byte> rest = bytes; MoveToTime(ref rest); rest = rest[1..])
        {
            if (TimeAtStart(rest)?.OrderTo(_time!.Value) == 0)
            {
                return true;
            }
        }

        return IsTime ? HasUnixMs(bytes) : HasSpelling(bytes);
    }

    public bool IsEqualTo(ReadOnlySpan<byte> bytes)
    {
        foreach (byte[] spelling in _spellings)
        {
            if (bytes.SequenceEqual(spelling))
            {
                return true;
            }
        }

        return _time is { } time && JsonTime.Parse(bytes)?.OrderTo(time) == 0;
    }

    private static byte[] DateOf(int day) => Encoding.UTF8.GetBytes(
        DateOnly.FromDayNumber(Math.Clamp(day, 0, DateOnly.MaxValue.DayNumber))
            .ToString("O", CultureInfo.InvariantCulture));

    /// <summary>Reads a time to its very end, because its start alone is another time.</summary>
    private static JsonTime? TimeAtStart(ReadOnlySpan<byte> bytes)
    {
        int end = EndOfClock(bytes, ShortestTime);
        if (end == SecondsEnd && bytes[end..] is [(byte)',', >= (byte)'0' and <= (byte)'9', ..])
        {
            end = EndOfClock(bytes, end + 1);
        }

        if (bytes[(end - 1)..] is [not (byte)'Z', (byte)' ', (byte)'+' or (byte)'-', (byte)'0' or (byte)'1', ..])
        {
            end = EndOfClock(bytes, end + 1);
        }

        // If JSON has escaped the plus sign of the zone, the caller looks again without the escapes.
        ReadOnlySpan<byte> rest = bytes[end..].TrimStart(@" \"u8);
        return rest is [(byte)'u', (byte)'0', (byte)'0', (byte)'2', (byte)'B' or (byte)'b', ..]
            ? null
            : JsonTime.Parse(bytes[..end].TrimEnd(".:+-"u8));
    }

    private static int EndOfClock(ReadOnlySpan<byte> bytes, int start) =>
        bytes[start..].IndexOfAnyExcept(ClockBytes) is >= 0 and int other ? start + other : bytes.Length;

    /// <summary>True if the time's milliseconds are a whole number in the bytes, and no part of a longer one.</summary>
    private bool HasUnixMs(ReadOnlySpan<byte> bytes)
    {
        while (_spellings is [var digits] && bytes.IndexOf(digits) is >= 0 and int at)
        {
            int start = bytes[..at].LastIndexOfAnyExceptInRange((byte)'0', (byte)'9') + 1;
            bytes = bytes[start..];
            int length = bytes.IndexOfAnyExceptInRange((byte)'0', (byte)'9') is >= 0 and int end ? end : bytes.Length;
            if (length == digits.Length)
            {
                return true;
            }

            bytes = bytes[length..];
        }

        return false;
    }

    private bool HasSpelling(ReadOnlySpan<byte> bytes)
    {
        foreach (byte[] spelling in _spellings)
        {
            if (bytes.IndexOf(spelling) >= 0)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Moves to the next place where this time may begin. Returns false if there is none.</summary>
    private bool MoveToTime(ref ReadOnlySpan<byte> bytes)
    {
        while (IsTime && bytes.IndexOf(_dateStart) is >= 0 and int at && bytes.Length - at >= ShortestTime)
        {
            bytes = bytes[at..];
            int minute = (10 * (bytes[MinutesAt] - '0')) + (bytes[MinutesAt + 1] - '0');
            if (bytes[DateLength] is (byte)'T' or (byte)' ' && minute % ZoneStepMinutes == _minute)
            {
                return true;
            }

            bytes = bytes[1..];
        }

        return false;
    }
}
