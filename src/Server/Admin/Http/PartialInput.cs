using System.Buffers;
using System.IO.Pipelines;
using System.Runtime.CompilerServices;
using KRaftSharp.Server.Admin.Budget;
using Microsoft.AspNetCore.Connections;

namespace KRaftSharp.Server.Admin.Http;

/// <summary>Counts the incomplete request line and headers of a connection against the <see cref="HttpBudget"/>, and
/// closes the connection if there is no memory for them.</summary>
/// <remarks>Kestrel buffers these bytes until the headers are complete, and only then does a route see the request.
/// Thousands of connections that each send half of a long request line could otherwise fill the heap.</remarks>
internal sealed class PartialInput(ConnectionContext connection, MemoryLease memory) : PipeReader, IDuplexPipe
{
    private readonly IDuplexPipe _inner = connection.Transport;
    private ReadOnlySequence<byte> _buffer;

    public PipeReader Input => this;

    public PipeWriter Output => _inner.Output;

    public override void AdvanceTo(SequencePosition consumed) => AdvanceTo(consumed, consumed);

    public override void AdvanceTo(SequencePosition consumed, SequencePosition examined)
    {
        // The transport's own limit covers only the bytes that Kestrel has not examined yet. So count those that it has
        // examined but not consumed.
        if (!memory.TryResize(consumed.Equals(examined) ? 0 : _buffer.Slice(consumed, examined).Length))
        {
            connection.Abort();
        }

        _inner.Input.AdvanceTo(consumed, examined);
    }

    public override void CancelPendingRead() => _inner.Input.CancelPendingRead();

    public override void Complete(Exception? exception = null) => _inner.Input.Complete(exception);

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public override async ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default)
    {
        ReadResult result = await _inner.Input.ReadAsync(cancellationToken);
        _buffer = result.Buffer;
        return result;
    }

    public override bool TryRead(out ReadResult result)
    {
        bool hasRead = _inner.Input.TryRead(out result);
        _buffer = hasRead ? result.Buffer : _buffer;
        return hasRead;
    }
}
