using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Tests.Unit.Log;

/// <summary>A start keeps records of the message formats 0 and 1, and tells them from damage.</summary>
public sealed class OldFormatTests : IDisposable
{
    private const string Format0 = "00000000000000280000000fd20cbff50000ffffffff0000000176";
    private const string Format1 = "00000000000000280000001752488c6a01000000000000000005ffffffff0000000176";

    private readonly ManagerFixture _node = new();

    private string Segment => $"{_node.First}/orders-0/{40:D20}.log";

    public void Dispose() => _node.Dispose();

    [Theory]
    [InlineData(Format0, 0, true)]
    [InlineData(Format1, 1, false)]
    public async Task Start_SegmentBeginsWithAnOldFormat_RefusesAndChangesNoFile(string hex, int format, bool isClean)
    {
        await _node.FillAsync(highWatermark: 60);
        List<string> before = [];

        var error = await Assert.ThrowsAsync<InvalidDataException>(() => _node.RestartAsync(isClean, () =>
        {
            File.WriteAllBytes(Segment, Convert.FromHexString(hex));
            before = Contents();
        }));

        Assert.Contains($"orders-0 has records in message format {format}", error.Message);
        Assert.Equal(before, Contents());
    }

    [Fact]
    public async Task Start_OldFormatFollowsTheCurrentOne_RefusesAndKeepsIt()
    {
        await _node.FillAsync(highWatermark: 60);
        byte[] message = Convert.FromHexString(Format1);

        await Assert.ThrowsAsync<InvalidDataException>(
            () => _node.RestartAsync(isClean: true, () => File.AppendAllBytes(Segment, message)));

        Assert.Equal(message, (await File.ReadAllBytesAsync(Segment))[^message.Length..]);
    }

    [Fact]
    public async Task Start_FlippedOrTornBytes_AreNoOldFormat()
    {
        await _node.FillAsync(highWatermark: 60);
        (byte[] message, byte[] batch) = (Convert.FromHexString(Format1), _node.Files.Batch());
        batch[RecordBatchLayout.MagicAt] ^= 2;
        List<byte[]> cases = [batch, new byte[100]];
        for (int at = RecordBatchLayout.LengthAt; at < message.Length; at++)
        {
            cases.Add(message[..at]);
            cases.Add([.. message[..at], (byte)~message[at], .. message[(at + 1)..]]);
        }

        foreach (byte[] bytes in cases)
        {
            await _node.RestartAsync(isClean: false, () => File.WriteAllBytes(Segment, bytes));
            Assert.Equal(40, _node.Log.LogEndOffset);
        }
    }

    private List<string> Contents() =>
    [
        .. Directory.GetFiles(_node.Files.Root, "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal)
            .Select(static path => $"{path} {Convert.ToHexString(File.ReadAllBytes(path))}"),
    ];
}
