using System.IO.Compression;
using System.Text;
using KRaftSharp.Cli.Input;
using KRaftSharp.Cli.Records.Produce.Encoders;
using KRaftSharp.Cli.Records.Produce.Options;

namespace KRaftSharp.Cli.Records.Produce.Reading;

/// <summary>The file or the standard input of <c>produce</c>. It chooses the reader for the format.</summary>
internal sealed class ProduceInput : IAsyncDisposable
{
    private readonly ToolContext _context;
    private readonly ProduceRequest _request;
    private readonly RecordSizes _sizes;
    private readonly Stream? _file;
    private readonly long _start;
    private GZipStream? _unpacked;

    public ProduceInput(ToolContext context, ProduceRequest request, RecordSizes sizes)
    {
        _context = context;
        _request = request;
        _sizes = sizes;
        _file = request.File is { } file ? TextFile.Open(file.FullName) : context.Configuration.PeekAtInput();
        Source = request.File is null ? context.Configuration.InputStream : _file!;
        IsFile = !request.IsTombstone && _file is { CanSeek: true, Length: > 0 };
        _start = IsFile ? _file!.Position : 0;
    }

    /// <summary>The stream whose records are sent.</summary>
    public Stream Source { get; }

    /// <summary>True if the input can be read twice, unlike a pipe or a device.</summary>
    public bool IsFile { get; }

    /// <param name="isTrial">True to leave the standard input unconsumed.</param>
    public IRecordReader Open(ReadingPass pass, RecordEncoder encoder, bool isTrial)
    {
        Announce(pass.Warn);
        Stream bytes = Rewind(isTrial);
        if (_request.Format == RecordEncoding.Csv)
        {
            return new CsvRecords(new(new InterruptibleStream(bytes), _request.Encoding), pass)
            {
                Fields = encoder.Fields,
            };
        }

        if (_request.Encoding is { } encoding)
        {
            bytes = Encoding.CreateTranscodingStream(bytes, encoding, Encoding.UTF8, leaveOpen: true);
        }

        int maxBytes = _sizes.MaxTextBytes(_request.Format);
        RecordParser parser = _request.Format == RecordEncoding.Json
            ? new JsonParser(encoder.Shown, pass.Warn) { Key = encoder.Key, Value = encoder.Value }
            : RecordParser.For(_request);
        return _request.IsWhole
            ? new WholeRecord(new InterruptibleStream(bytes), parser, pass, maxBytes, _sizes.Reason)
            : new LineRecords(new(bytes, maxBytes, _sizes.Reason), parser, pass);
    }

    public async ValueTask DisposeAsync()
    {
        _unpacked?.Dispose();
        await Source.DisposeAsync();
        _file?.Dispose();
    }

    private Stream Rewind(bool isTrial)
    {
        if (IsFile)
        {
            _file!.Position = _start;
        }

        Stream bytes = isTrial ? _file! : Source;
        _unpacked?.Dispose();
        _unpacked = _request.IsPacked ? new(bytes, CompressionMode.Decompress, leaveOpen: true) : null;
        return _unpacked ?? bytes;
    }

    private void Announce(Action<string> warn)
    {
        if (_request.File is null && _context.Configuration.IsInputTerminal)
        {
            warn($"reading from the terminal: type {(_request.IsWhole ? "the record" : "a record in each line")}, and "
                + $"end with {(OperatingSystem.IsWindows() ? "Ctrl+Z" : "Ctrl+D")}");
        }
        else if (_request is { IsPacked: true, IsWhole: true })
        {
            warn("the file is unpacked; to send it as it is, give it as the standard input");
        }
    }
}
