using System.Buffers;
using System.Text;
using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Protocol;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Admin.Json;
using KRaftSharp.Server.Admin.Metrics;

namespace KRaftSharp.Tests.Unit.Server.Admin;

public sealed class AdminPieceTests
{
    [Fact]
    public async Task JsonSequence_SplitAnywhere_YieldsAllValues()
    {
        byte[] body = Encoding.UTF8.GetBytes("""{"value":"a\\\"}{"} {"value":null}""" + "\r\n" + """{"value":"ü"}""");
        for (int piece = 1; piece <= body.Length; piece++)
        {
            JsonSequence sequence = new(new PiecewiseStream(body, piece), 1000);
            List<string?> values = [];
            while (await sequence.NextAsync(default) is { } next)
            {
                values.Add(JsonBody.Parse(next.Span, AdminJson.Default.UpdateConfigBody).Value);
            }

            Assert.Equal(["a\\\"}{", null, "ü"], values);
        }
    }

    [Theory]
    [InlineData("""{"value":"a""", 400)]
    [InlineData("""{"value":"a"}}""", 400)]
    [InlineData("nonsense", 400)]
    public async Task JsonSequence_Malformed_IsRejected(string body, int status)
    {
        JsonSequence sequence = new(new MemoryStream(Encoding.UTF8.GetBytes(body)), 1000);
        AdminHttpException error = await Assert.ThrowsAsync<AdminHttpException>(async () =>
        {
            while (await sequence.NextAsync(default) is not null)
            {
            }
        });
        Assert.Equal(status, error.Status);
    }

    [Fact]
    public async Task JsonSequence_OversizedValue_StopsAtTheLimit()
    {
        JsonSequence sequence = new(new PiecewiseStream([(byte)'{', .. new byte[1_000_000]], 4096), 50_000);
        AdminHttpException error = await Assert.ThrowsAsync<AdminHttpException>(
            async () => await sequence.NextAsync(default));
        Assert.Equal(413, error.Status);
    }

    [Fact]
    public void Quantiles_RecordedValues_AreWithinAnEighth()
    {
        LatencyHistogram histogram = new();
        for (int i = 1; i <= 10_000; i++)
        {
            histogram.Record(TimeSpan.FromMicroseconds(i * 10));
        }

        foreach (double share in new[] { 0.01, 0.5, 0.9, 0.99, 1.0 })
        {
            Assert.InRange(histogram.QuantileMs(share), share * 100 * 0.99, (share * 100 * 1.13) + 0.001);
        }

        Assert.Equal(10_000, histogram.Count);
        long[] before = histogram.Snapshot();
        histogram.Record(TimeSpan.FromDays(100));
        Assert.True(histogram.QuantileMs(0.5, before) > 1e8);
        Assert.Equal(0, histogram.QuantileMs(0.5, histogram.Snapshot()));
    }

    [Fact]
    public void Labels_SpecialCharacters_AreEscaped()
    {
        ArrayBufferWriter<byte> bytes = new();
        PrometheusText text = new(bytes);
        text.Metric("m", "gauge", "help");
        text.Sample("m", 1.5, "l", "a\"b\\c\nd", "k", "v");
        Assert.Equal(
            "# HELP m help\n# TYPE m gauge\nm{l=\"a\\\"b\\\\c\\nd\",k=\"v\"} 1.5\n",
            Encoding.UTF8.GetString(bytes.WrittenSpan));
    }

    [Fact]
    public void HttpStatus_EveryKafkaError_IsAFailure()
    {
        foreach (ErrorCode error in Enum.GetValues<ErrorCode>().Where(error => error != ErrorCode.None))
        {
            (int status, int code) = KafkaErrorMap.StatusOf(error);
            Assert.InRange(status, 400, 599);
            Assert.StartsWith($"{status / 100}", $"{code}", StringComparison.Ordinal);
        }
    }

    /// <summary>Gives its content a few bytes at a time.</summary>
    private sealed class PiecewiseStream(byte[] content, int piece) : MemoryStream(content)
    {
        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
            base.ReadAsync(buffer[..Math.Min(piece, buffer.Length)], cancellationToken);
    }
}
