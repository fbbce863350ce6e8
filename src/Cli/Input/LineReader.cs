using System.Text;
using KRaftSharp.Protocol.Primitives;

namespace KRaftSharp.Cli.Input;

/// <summary>Splits a stream into lines without making strings of them.</summary>
/// <remarks>Lines end with LF or CRLF; in an input that has no LF, they end with CR. A byte order mark is dropped, and
/// then also those that begin later lines, as in joined files. UTF-16 with such a mark becomes UTF-8. All other
/// bytes are unchanged.</remarks>
/// <param name="maxBytes">The limit of a line without its end.</param>
/// <param name="limitReason">The origin of the limit, for the error message.</param>
internal sealed class LineReader(Stream source, int maxBytes, string limitReason)
{
    private Stream _source = new InterruptibleStream(source);
    private byte[] _buffer = new byte[256 * 1024];
    private int _from;
    private int _to;
    private byte _lineEnd = (byte)'\n';
    private bool _ended;
    private bool _hasMark;
    private bool _isLittleEndian;

    /// <summary>The number of the line that was read last, from 1.</summary>
    public long Number { get; private set; }

    /// <summary>Reads the next line, which is valid until the next call; null after the last.</summary>
    /// <exception cref="InvalidDataException">The line is longer than the limit, or the encoding is broken.
    /// </exception>
    public async ValueTask<ReadOnlyMemory<byte>?> ReadAsync(CancellationToken cancellation)
    {
        if (Number == 0)
        {
            await ReadByteOrderMarkAsync(cancellation);
        }

        int searched = 0;
        while (true)
        {
            int end = _buffer.AsSpan(_from + searched, _to - _from - searched).IndexOf(_lineEnd);
            if (end >= 0)
            {
                return Take(searched + end, endBytes: 1);
            }

            searched = _to - _from;
            if (_ended && searched == 0)
            {
                return null;
            }

            if (_ended && Number == 0 && _lineEnd != '\r')
            {
                (_lineEnd, searched) = ((byte)'\r', 0);
            }
            else if (_ended || searched > maxBytes + 1)
            {
                return Take(searched, endBytes: 0);
            }
            else
            {
                MakeRoom();
                await FillAsync(_buffer.AsMemory(_to), cancellation);
            }
        }
    }

    private ReadOnlyMemory<byte> Take(int length, int endBytes)
    {
        ReadOnlyMemory<byte> line = _buffer.AsMemory(_from, length);
        _from += length + endBytes;
        if (++Number == 1 && (line.Span is [0, 0, 0xFE, 0xFF, ..] || (_isLittleEndian && line.Span is [0, ..])))
        {
            // The byte order mark of little-endian UTF-32 is that of UTF-16 followed by two zero bytes. So such input
            // was read as UTF-16 with a first character of zero.
            throw new InvalidDataException("line 1 has the byte order mark of UTF-32; save the input as UTF-8");
        }

        line = line.Span.EndsWith((byte)'\r') ? line[..^1] : line;
        line = _hasMark ? line[ByteOrderMark.LengthIn(line.Span)..] : line;
        return line.Length <= maxBytes
            ? line
            : throw new InvalidDataException($"line {Number} is longer than {maxBytes} bytes: {limitReason}");
    }

    // Byte by byte, so that a short first line on a terminal does not wait for more input.
    private async ValueTask ReadByteOrderMarkAsync(CancellationToken cancellation)
    {
        while (!_ended && _buffer.AsSpan(0, _to) is [] or [0xEF or 0xFE or 0xFF] or [0xEF, 0xBB])
        {
            await FillAsync(_buffer.AsMemory(_to, 1), cancellation);
        }

        if (_buffer.AsSpan(0, _to) is [0xFF, 0xFE] or [0xFE, 0xFF])
        {
            UnicodeEncoding utf16 = new(bigEndian: _buffer[0] == 0xFE, byteOrderMark: false, throwOnInvalidBytes: true);
            _source = Encoding.CreateTranscodingStream(_source, utf16, Encoding.UTF8, leaveOpen: true);
            (_to, _hasMark, _isLittleEndian) = (0, true, _buffer[0] == 0xFF);
        }
        else if (_buffer.AsSpan(0, _to) is [0xEF, 0xBB, 0xBF])
        {
            (_to, _hasMark) = (0, true);
        }
    }

    private async ValueTask FillAsync(Memory<byte> room, CancellationToken cancellation)
    {
        try
        {
            int read = await _source.ReadAsync(room, cancellation);
            _to += read;
            _ended = read == 0;
        }
        catch (DecoderFallbackException error)
        {
            throw new InvalidDataException(
                $"line {Number + 1} or a later one is not valid {(_hasMark ? "UTF-16" : "in the given encoding")}",
                error);
        }
    }

    private void MakeRoom()
    {
        if (_from > 0)
        {
            _buffer.AsSpan(_from, _to - _from).CopyTo(_buffer);
            _to -= _from;
            _from = 0;
        }

        if (_to == _buffer.Length)
        {
            Array.Resize(ref _buffer, (int)Math.Min(2L * _buffer.Length, maxBytes + 2L));
        }
    }
}
