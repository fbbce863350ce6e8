using System.IO.Pipelines;
using KRaftSharp.Cli.Records.Produce.Options;
using KRaftSharp.Cli.Records.Produce.Reading;

namespace KRaftSharp.Tests.Unit.Cli;

public sealed class LineRecordsTests
{
    [Fact]
    public async Task FirstLine_OfALivePipe_DoesNotWaitForTheSecond()
    {
        Pipe pipe = new();
        ProduceRequest request = new() { Topic = "t" };
        using LineRecords records = new(
            new(pipe.Reader.AsStream(), 100, ""), RecordParser.For(request),
            new(request, new() { Topic = "t" }, _ => { }));

        await pipe.Writer.WriteAsync("door,open\n"u8.ToArray());
        Assert.Equal("door,open"u8.ToArray(), await NextAsync());
        await pipe.Writer.WriteAsync("door,shut\n"u8.ToArray());
        Assert.Equal("door,shut"u8.ToArray(), await NextAsync());
        Assert.Equal(2, records.Line);

        async Task<byte[]?> NextAsync() =>
            (await records.ReadAsync(CancellationToken.None).AsTask().WaitAsync(TimeSpan.FromMinutes(1)))
            ?.Value?.ToArray();
    }
}
