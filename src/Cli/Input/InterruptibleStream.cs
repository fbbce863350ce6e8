using KRaftSharp.Protocol.Primitives;

namespace KRaftSharp.Cli.Input;

/// <summary>Reads a terminal or a pipe. Such a read does not end when it is cancelled, so only the wait for it is
/// cancelled.</summary>
internal sealed class InterruptibleStream(Stream source) : ForwardStream
{
    public override bool CanRead => true;

    public override async ValueTask<int> ReadAsync(
        Memory<byte> buffer, CancellationToken cancellationToken = default) =>
        await Task.Run(() => source.ReadAsync(buffer, cancellationToken).AsTask(), cancellationToken)
            .WaitAsync(cancellationToken);
}
