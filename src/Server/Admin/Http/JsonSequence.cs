using System.Buffers;
using KRaftSharp.Server.Admin.Budget;

namespace KRaftSharp.Server.Admin.Http;

/// <summary>Reads concatenated JSON objects from a body, each as soon as it is complete.</summary>
/// <remarks>The search for an object's end scans each byte once, however the body is fragmented.</remarks>
/// <param name="maxBytes">The maximum size of one object.</param>
/// <param name="memory">Holds the buffer, if it is given.</param>
internal sealed class JsonSequence(Stream body, int maxBytes, MemoryLease? memory = null)
{
    private const int FirstBytes = 8 * 1024;

    private static readonly SearchValues<byte> EndsText = SearchValues.Create("\"\\"u8);
    private static readonly SearchValues<byte> Structure = SearchValues.Create("\"{}[]"u8);

    // Includes the bytes of a byte order mark, which each of several concatenated files may start with.
    private static readonly SearchValues<byte> Separators = SearchValues.Create(" \n\r\t\uFEFF"u8);

    private byte[] _buffer = new byte[FirstBytes];
    private int _start;
    private int _end;
    private int _scanned;
    private int _depth;
    private bool _isInText;
    private bool _isComplete;

    /// <summary>Returns the text of the next object, valid until the next call, or null at the end of the body.
    /// </summary>
    /// <exception cref="AdminHttpException">The text is no object, is truncated, or is too large.</exception>
    /// <exception cref="BudgetException">There is no memory for it.</exception>
    public async ValueTask<ReadOnlyMemory<byte>?> NextAsync(CancellationToken cancellation)
    {
        while (true)
        {
            SkipSpace();
            if (_end > _start && FindEnd())
            {
                ReadOnlyMemory<byte> value = _buffer.AsMemory(_start.._scanned);
                _start = _scanned;
                return value;
            }

            if (_isComplete)
            {
                return _end == _start ? null : throw AdminHttpException.BadRequest("The body ends within a JSON value");
            }

            await FillAsync(cancellation);
        }
    }

    /// <summary>Scans to the brace that closes the object. The parser validates the content later.</summary>
    private bool FindEnd()
    {
        if (_buffer[_start] != (byte)'{')
        {
            throw AdminHttpException.BadRequest("Invalid request body: a JSON object must start with {");
        }

        while (_scanned < _end)
        {
            int next = _buffer.AsSpan(_scanned, _end - _scanned).IndexOfAny(_isInText ? EndsText : Structure);
            if (next < 0)
            {
                _scanned = _end;
                return false;
            }

            byte found = _buffer[_scanned + next];
            if (found == (byte)'\\' && _scanned + next + 1 == _end)
            {
                // The escaped character has not arrived yet.
                _scanned += next;
                return false;
            }

            _scanned += next + (found == (byte)'\\' ? 2 : 1);
            _isInText = found == (byte)'"' ? !_isInText : _isInText;
            _depth += (char)found switch
            {
                '{' or '[' => 1,
                '}' or ']' => -1,
                _ => 0,
            };
            if (_depth == 0)
            {
                return true;
            }
        }

        return false;
    }

    private void SkipSpace()
    {
        while (_start < _end && Separators.Contains(_buffer[_start]))
        {
            _start++;
        }

        _scanned = Math.Max(_scanned, _start);
    }

    private async ValueTask FillAsync(CancellationToken cancellation)
    {
        if (_start > 0)
        {
            _buffer.AsSpan(_start, _end - _start).CopyTo(_buffer);
            (_start, _scanned, _end) = (0, _scanned - _start, _end - _start);
        }

        if (_end == 0 && _buffer.Length > FirstBytes)
        {
            _buffer = new byte[FirstBytes]; // the stream may stay idle for long
            memory?.Resize(0);
        }

        if (_end == _buffer.Length)
        {
            if (_buffer.Length > maxBytes)
            {
                throw new AdminHttpException(413, 41301, $"A value of the body is larger than {maxBytes} bytes");
            }

            memory?.Resize(2L * _buffer.Length);
            Array.Resize(ref _buffer, _buffer.Length * 2);
        }

        int read = await body.ReadAsync(_buffer.AsMemory(_end), cancellation);
        _end += read;
        _isComplete = read == 0;
    }
}
