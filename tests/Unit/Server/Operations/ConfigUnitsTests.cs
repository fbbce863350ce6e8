using KRaftSharp.Operations;

namespace KRaftSharp.Tests.Unit.Server.Operations;

public sealed class ConfigUnitsTests
{
    [Theory]
    [InlineData("retention.ms", "30", "30", "30 milliseconds")]
    [InlineData("retention.ms", " 30 D ", "2592000000", "30 days")]
    [InlineData("retention.ms", "1h30m", "5400000", "1 hour 30 minutes")]
    [InlineData("retention.ms", "1.1 days", "95040000", "1 day 2 hours 24 minutes")]
    [InlineData("retention.ms", "Forever", "-1", "no limit")]
    [InlineData("retention.ms", "soon", "soon", null)]
    [InlineData("local.retention.ms", "-2", "-2", null)]
    [InlineData("segment.ms", "9223372036854775807", "9223372036854775807", "no limit")]
    [InlineData("flush.messages", "Never", "9223372036854775807", "never")]
    [InlineData("log.flush.interval.messages", "never", "9223372036854775807", "never")]
    [InlineData("flush.messages", "1", "1", null)]
    [InlineData("segment.ms", "never", "never", null)]
    [InlineData("delete.retention.ms", "forever", "forever", null)]
    [InlineData("log.retention.hours", "1w", "168", "7 days")]
    [InlineData("retention.bytes", "10GB", "10000000000", "10 GB")]
    [InlineData("segment.bytes", "1 gib", "1073741824", "1 GiB")]
    [InlineData("segment.bytes", "1.1GiB", "1181116006", "about 1.1 GiB")]
    [InlineData("producer_byte_rate", "5MB/s", "5000000", "5 MB/s")]
    [InlineData("group.max.size", "5m", "5m", null)]
    public void Value_WithOrWithoutAUnit_GivesTheNumberAndItsWords(
        string key, string given, string stored, string? words)
    {
        Assert.Equal(stored, ConfigUnits.Resolve(key, given));
        Assert.Equal(words, ConfigUnits.InWords(key, stored));
    }

    [Theory]
    [InlineData("retention.ms", "1M", "write a duration")]
    [InlineData("retention.ms", "1,5d", "write a duration")]
    [InlineData("retention.ms", "1d12", "write a duration")]
    [InlineData("retention.ms", "10GB", "write a duration")]
    [InlineData("retention.ms", "0.5ms", "not a whole number of milliseconds")]
    [InlineData("retention.ms", "999999999999999999999999999999999y", "too large")]
    [InlineData("log.retention.hours", "90m", "not a whole number of hours")]
    [InlineData("retention.bytes", "10G", "write a size")]
    [InlineData("retention.bytes", "0.4B", "not a whole number of bytes")]
    public void Value_Ambiguous_IsRejected(string key, string given, string expected) =>
        Assert.Contains(expected, Assert.Throws<FormatException>(() => ConfigUnits.Resolve(key, given)).Message);

    [Fact]
    public void Words_ReadAgain_GiveTheSameNumber()
    {
        Random random = new(1);
        for (int run = 0; run < 2000; run++)
        {
            string key = run % 2 == 0 ? "retention.ms" : "retention.bytes";
            string number = $"{random.NextInt64(2000) * (long)Math.Pow(random.Next(2) == 0 ? 2 : 10, random.Next(9))}";
            string words = ConfigUnits.InWords(key, number)!;

            bool isRounded = words.StartsWith("about", StringComparison.Ordinal);
            Assert.True(isRounded || ConfigUnits.Resolve(key, words) == number, $"{number}: {words}");
        }
    }

    [Fact]
    public void Resolve_RandomText_FailsOnlyWithFormatErrors()
    {
        Random random = new(1);
        for (int run = 0; run < 5000; run++)
        {
            string text = random.GetString("0999. dmyGiB/s-", random.Next(40));

            Exception? error = Record.Exception(() => ConfigUnits.Resolve(run % 2 == 0 ? "a.ms" : "a_byte_rate", text));

            LazyAssert.True(error is null or FormatException, () => $"{text}: {error}");
        }
    }
}
