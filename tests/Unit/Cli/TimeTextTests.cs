using KRaftSharp.Cli;
using static System.TimeZoneInfo;

namespace KRaftSharp.Tests.Unit.Cli;

public sealed class TimeTextTests
{
    private static readonly DateTimeOffset Now = new(2026, 12, 28, 12, 10, 0, TimeSpan.Zero);

    private static readonly TimeZoneInfo Berlin = CreateCustomTimeZone("B", TimeSpan.FromHours(1), "", "CET", "CEST",
    [
        AdjustmentRule.CreateAdjustmentRule(
            DateTime.MinValue, DateTime.MaxValue.Date, TimeSpan.FromHours(1),
            TransitionTime.CreateFloatingDateRule(DateTime.MinValue.AddHours(2), 3, 5, DayOfWeek.Sunday),
            TransitionTime.CreateFloatingDateRule(DateTime.MinValue.AddHours(3), 10, 5, DayOfWeek.Sunday)),
    ]);

    [Theory]
    [InlineData("2026-12-28T12:00Z")]
    [InlineData("2026-12-28 13:00:00.000 +01:00")]
    [InlineData("2026-12-28T06:30:00,000000001-0530")]
    [InlineData(" 2026/12/28  12:00 utc\r")]
    [InlineData("2026-12-28 13:00 GMT+1")]
    [InlineData("Mon Dec 28 13:00:00 CET 2026")]
    [InlineData("Mon Dec 28 03:00:00 PM +03 2026")]
    [InlineData("Mon, 28 Dec 2026 12:00:00 GMT")]
    [InlineData("1798459200000")]
    [InlineData("10m")]
    [InlineData("-10m")]
    [InlineData("today 13:00")]
    [InlineData("10 minutes ago")]
    [InlineData("PT10M")]
    public void Parse_ClearTime_IsRead(string text) => Assert.Equal(
        "2026-12-28 13:00:00 +01:00, 10 min 0 s ago",
        TimeText.Describe(TimeText.Parse(text, Now, Berlin), Now, Berlin));

    [Theory]
    [InlineData("Yesterday", "2026-12-27 00:00:00 +01:00")]
    [InlineData("today", "2026-12-28 00:00:00 +01:00")]
    [InlineData("yesterday 14:00Z", "2026-12-27 15:00:00 +01:00")]
    [InlineData("now", "2026-12-28 13:10:00 +01:00")]
    public void Parse_NamedDay_IsOneOfThisMachine(string text, string time) =>
        Assert.StartsWith(time, TimeText.Describe(TimeText.Parse(text, Now, Berlin), Now, Berlin));

    [Theory]
    [InlineData("2026-12-28 05:52:58", "'2026-12-28 05:52:58 +01:00' for this machine's zone")]
    [InlineData("2026-07-01", "'2026-07-01 00:00:00 +02:00'")]
    [InlineData("2026-07-01 10:00 CET", "zone")]
    [InlineData("2026-10-25 02:30 CET", "zone")]
    [InlineData("2026-12-28 10:00 CST", "zone")]
    [InlineData("05.01.2020", "year")]
    [InlineData("05/01/2020 10:00Z", "year")]
    [InlineData("Dec 28 10:00Z", "year")]
    [InlineData("10:00Z", "year")]
    [InlineData("2026-13-01Z", "no such day")]
    [InlineData("1798459200", "1798459200000")]
    [InlineData("2026", "a date or")]
    [InlineData("20261228", "a date or")]
    [InlineData("010126", "a date or")]
    [InlineData("20261231240000", "a date or")]
    [InlineData("20261228120000", "a date or")]
    [InlineData("1798459200000000000", "13 digits")]
    public void Parse_UnclearTime_IsRefused(string text, string expected) =>
        Assert.Contains(expected, Assert.Throws<FormatException>(() => TimeText.Parse(text, Now, Berlin)).Message);

    [Theory]
    [InlineData("1970-01-02", 86_400_000)]
    [InlineData("1970-01-01 00:00:01.5", 1500)]
    [InlineData("1969-12-31 23:59:59.999", 0)]
    public void Parse_NoZoneOnAMachineInUtc_IsUtc(string text, long expected) =>
        Assert.Equal(expected, TimeText.Parse(text, Now, Utc).ToUnixTimeMilliseconds());

    [Theory]
    [InlineData("9999-12-31 23:59:59.9 +01:00")]
    [InlineData("0001-01-01")]
    [InlineData("P99999Y1DT1H")]
    public void Parse_DamagedText_IsReadOrRefused(string sample) => DamagedTexts.Check(
        sample, "^invalid ", text => TimeText.Describe(TimeText.Parse(text, Now, Berlin), Now, Berlin));
}
