using KRaftSharp.Cli.Input;
using KRaftSharp.Cli.Records.Produce.Options;
using KRaftSharp.Client.Producer;
using KRaftSharp.Operations;

namespace KRaftSharp.Cli.Records.Produce.Reading;

/// <summary>Reads each line of the input as a record.</summary>
internal sealed class LineRecords(LineReader lines, RecordParser parser, ReadingPass pass) : IRecordReader
{
    // A live pipe can bring a line hours after the previous one, which must not wait that long.
    private static readonly TimeSpan NextLineWait = TimeSpan.FromSeconds(1);

    private readonly LineDoubts? _doubts = pass.Request.Format is null ? new(pass) : null;

    private readonly bool _isJson = pass.Request.KeyField is not null || LineDoubts.IsNamedJson(pass.Request)
        || pass.Request.Format is not (null or RecordEncoding.String or RecordEncoding.Hex);

    private ReadOnlyMemory<byte> _line;

    // The next line that is not empty, if it has been read ahead. All lines between it and Line are empty.
    private ReadOnlyMemory<byte>? _ahead;
    private Task _peek = Task.CompletedTask;
    private bool _hasRecords;
    private bool _hasToldOfEmpty;

    public long Line { get; private set; }

    private bool IsJson => _isJson || _doubts is { IsJsonLines: true };

    public async ValueTask<ProducerRecord?> ReadAsync(CancellationToken cancellation)
    {
        await _peek;
        do
        {
            if ((_ahead is null ? await lines.ReadAsync(cancellation) : TakeAhead()) is not { } line)
            {
                return null;
            }

            Line++;
            _line = line;
        }
        while (_line.Span.Trim(" \t"u8).IsEmpty && await SkipsBlankAsync(cancellation));

        if (!_hasRecords)
        {
            await CheckFirstAsync(cancellation);
        }

        if (_doubts is not null && _doubts.MayBeCut(parser.ValueOf(_line.Span)))
        {
            await RefuseCutAsync(_doubts, cancellation);
        }

        ProducerRecord record = parser.Parse(_line, pass.Template);
        _doubts?.Check(_line.Span, record.Value.GetValueOrDefault().Span, isFirst: !_hasRecords);
        _hasRecords = true;
        return record;
    }

    public string Describe(Exception error) => LineErrors.Describe(Line, _line.Span, PlainErrors.Of(error), IsJson);

    public void Dispose()
    {
    }

    private ReadOnlyMemory<byte>? TakeAhead()
    {
        if (Line + 1 < lines.Number)
        {
            return ReadOnlyMemory<byte>.Empty;
        }

        ReadOnlyMemory<byte>? line = _ahead;
        _ahead = null;
        return line;
    }

    /// <summary>Returns the next line that is not empty. If there is none, the remaining lines are dropped.</summary>
    private async ValueTask<ReadOnlyMemory<byte>?> PeekAsync(CancellationToken cancellation)
    {
        _line = _line.ToArray();
        while (_ahead is null && await lines.ReadAsync(cancellation) is { } line)
        {
            if (!line.IsEmpty)
            {
                _ahead = line;
            }
        }

        return _ahead;
    }

    private async ValueTask<bool> SkipsBlankAsync(CancellationToken cancellation)
    {
        if (IsJson || parser.Skips(_line.Span) || (pass.IsValidated && pass.Request.Format != RecordEncoding.Hex))
        {
            return true;
        }

        if (!_line.IsEmpty)
        {
            return false;
        }

        // Editors and scripts leave empty lines at the end of a file, and above JSON.
        if (_doubts is not null && !pass.IsTyped)
        {
            ReadOnlyMemory<byte>? next = await PeekAsync(cancellation);
            if (_hasRecords ? next is null : RecordInput.BeginsObject(next.GetValueOrDefault().Span))
            {
                return true;
            }
        }

        if (!_hasToldOfEmpty)
        {
            _hasToldOfEmpty = true;
            pass.Warn($"empty lines, such as line {Line}, are sent as records with an empty value");
        }

        return false;
    }

    private async ValueTask CheckFirstAsync(CancellationToken cancellation)
    {
        if (pass.Request.Format == RecordEncoding.String)
        {
            return;
        }

        LineDoubts.RefusePacked(_line.Span);
        if (parser.Doubt(_line.Span) is { } doubt)
        {
            throw doubt;
        }

        if (pass.Request is { Key: { } key, Schema.KeyFormat: null } && KeyFieldParser.HasField(_line, key)
            && await TryPeekAsync(cancellation) && KeyFieldParser.HasField(_ahead.GetValueOrDefault(), key))
        {
            throw new ToolException(
                $"the lines have a field '{key}', but --key would give all records that word as their key",
                $"--key-field {key} takes each key from its line, and --key-format string keeps the one key");
        }

        if (_doubts is not null && _doubts.MayBeHeader(_line.Span))
        {
            ReadOnlyMemory<byte>? second = await TryPeekAsync(cancellation) ? _ahead : null;
            _doubts.RefuseTable(_line.Span, second.GetValueOrDefault().Span);
        }
    }

    private async ValueTask RefuseCutAsync(LineDoubts doubts, CancellationToken cancellation)
    {
        if (await TryPeekAsync(cancellation) && lines.Number > Line)
        {
            ReadOnlyMemory<byte> next = lines.Number == Line + 1 ? _ahead.GetValueOrDefault() : default;
            doubts.RefuseRest(parser.ValueOf(next.Span));
        }
    }

    /// <summary>Reads ahead. Returns false if a pipe brings neither a line nor its end soon.</summary>
    private async ValueTask<bool> TryPeekAsync(CancellationToken cancellation)
    {
        _peek = _peek.IsCompleted ? PeekAsync(cancellation).AsTask() : _peek;
        try
        {
            await _peek.WaitAsync(pass.IsFile ? Timeout.InfiniteTimeSpan : NextLineWait, cancellation);
            return true;
        }
        catch (TimeoutException)
        {
            return false;
        }
    }
}
