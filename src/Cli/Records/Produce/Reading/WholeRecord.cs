using System.Text;
using KRaftSharp.Cli.Records.Produce.Options;
using KRaftSharp.Client.Producer;
using KRaftSharp.Protocol.Primitives;

namespace KRaftSharp.Cli.Records.Produce.Reading;

/// <summary>Reads the whole input as one record.</summary>
internal sealed class WholeRecord(Stream input, RecordParser parser, ReadingPass pass, int maxBytes, string limitReason)
    : IRecordReader
{
    private bool _isRead;

    public long Line => 0;

    public async ValueTask<ProducerRecord?> ReadAsync(CancellationToken cancellation)
    {
        if (_isRead)
        {
            return null;
        }

        _isRead = true;
        using MemoryStream all = new();
        byte[] chunk = new byte[64 * 1024];
        while (await input.ReadAsync(chunk, cancellation) is > 0 and var read)
        {
            await all.WriteAsync(chunk.AsMemory(0, read), cancellation);
            if (all.Length > maxBytes)
            {
                throw new InvalidDataException($"the input is longer than {maxBytes} bytes: {limitReason}");
            }
        }

        return parser.Parse(TextOf(all.ToArray()), pass.Template);
    }

    public string Describe(Exception error) => PlainErrors.Of(error);

    public void Dispose()
    {
    }

    private ReadOnlyMemory<byte> TextOf(byte[] bytes)
    {
        string? marked = bytes is [0xEF, 0xBB, 0xBF, ..] or [0xFF, 0xFE, ..] or [0xFE, 0xFF, ..]
            && ByteOrderMark.Decode(bytes) is var text && !text.AsSpan().ContainsAny('\0', '\uFFFD') ? text : null;
        if (pass.Request.Format is not (null or RecordEncoding.String))
        {
            // The other formats parse text, which PowerShell saves with a byte order mark, and often as UTF-16.
            return (marked is null ? bytes : Encoding.UTF8.GetBytes(marked)).AsMemory().TrimEnd("\r\n"u8);
        }

        if (marked is not null)
        {
            pass.Warn("the input begins with a byte order mark, and is sent unchanged; for readers that expect plain "
                + "UTF-8, save it without the mark");
        }

        return bytes;
    }
}
