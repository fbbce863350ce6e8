using System.Buffers;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using KRaftSharp.Log;
using Microsoft.Win32.SafeHandles;

namespace KRaftSharp.Broker.Network.Streams;

/// <summary>Sends a mix of memory and file segments. File segments use sendfile, which avoids a copy.</summary>
internal static partial class FileSender
{
    // When the socket is full, a chunk of this size is sent normally, to wait until the socket is writable.
    private const int CopiedBytes = 16 * 1024;
    private const int MessageDontWait = 0x40;
    private const int MessageNoSignal = 0x4000;
    private const int MessageMore = 0x8000;
    private const int Interrupted = 4;
    private const int TryAgain = 11;
    private const int InvalidArgument = 22;
    private const int NotImplemented = 38;

    // musl does not export sendfile64. The offset of sendfile has 64 bits in a 64-bit process only.
    private static readonly bool IsSupported = OperatingSystem.IsLinux() && Environment.Is64BitProcess;

    /// <summary>True when the segment can be sent with sendfile.</summary>
    public static bool IsFileSegment(ReadOnlyMemory<byte> segment) =>
        IsSupported && MemoryMarshal.TryGetMemoryManager<byte, FileBytes>(segment, out _);

    /// <exception cref="IOException">The file or the connection failed.</exception>
    /// <exception cref="SocketException">The connection failed.</exception>
    public static async ValueTask SendAsync(Socket socket, IReadOnlyList<ReadOnlyMemory<byte>> segments)
    {
        for (int i = 0; i < segments.Count; i++)
        {
            if (MemoryMarshal.TryGetMemoryManager(segments[i], out FileBytes? file, out int start, out int length))
            {
                await SendFileAsync(socket, file, file.Position + start, length);
            }
            else
            {
                await SendBytesAsync(socket, segments[i], moreFollow: i + 1 < segments.Count);
            }
        }
    }

    private static async ValueTask SendFileAsync(Socket socket, FileBytes file, long position, int length)
    {
        byte[]? copy = null;
        try
        {
            while (length > 0)
            {
                int sent = TrySendFile(socket, file.Handle, position, length);
                if (sent == 0)
                {
                    copy ??= ArrayPool<byte>.Shared.Rent(CopiedBytes);
                    Memory<byte> piece = copy.AsMemory(0, Math.Min(length, CopiedBytes));
                    sent = RandomAccess.Read(file.Handle, piece.Span, position);
                    if (sent == 0)
                    {
                        throw new EndOfStreamException("the log segment was truncated during the send");
                    }

                    await SendAllAsync(socket, piece[..sent]);
                }

                position += sent;
                length -= sent;
            }
        }
        finally
        {
            if (copy is not null)
            {
                ArrayPool<byte>.Shared.Return(copy);
            }
        }
    }

    /// <returns>0 when the socket is full or the kernel cannot send this file.</returns>
    private static int TrySendFile(Socket socket, SafeFileHandle file, long position, int length)
    {
        while (true)
        {
            nint sent;
            try
            {
                sent = SendFile(socket.SafeHandle, file, ref position, (nuint)length);
            }
            catch (EntryPointNotFoundException)
            {
                return 0;
            }

            if (sent > 0)
            {
                return (int)sent;
            }

            int error = sent == 0 ? TryAgain : Marshal.GetLastPInvokeError();
            switch (error)
            {
                case Interrupted:
                    continue;
                case TryAgain or InvalidArgument or NotImplemented:
                    return 0;
                default:
                    throw new IOException($"sendfile: {Marshal.GetPInvokeErrorMessage(error)}");
            }
        }
    }

    // MSG_MORE delays a header until the file data follows, which saves a wake-up of the receiver.
    private static async ValueTask SendBytesAsync(Socket socket, ReadOnlyMemory<byte> bytes, bool moreFollow)
    {
        if (moreFollow)
        {
            nint sent = Send(
                socket.SafeHandle, bytes.Span, (nuint)bytes.Length, MessageMore | MessageDontWait | MessageNoSignal);
            bytes = bytes[(int)Math.Max(sent, 0)..];
        }

        await SendAllAsync(socket, bytes);
    }

    private static async ValueTask SendAllAsync(Socket socket, ReadOnlyMemory<byte> bytes)
    {
        while (bytes.Length > 0)
        {
            bytes = bytes[await socket.SendAsync(bytes, SocketFlags.None)..];
        }
    }

    [LibraryImport("libc", EntryPoint = "sendfile", SetLastError = true)]
    private static partial nint SendFile(
        SafeSocketHandle target, SafeFileHandle source, ref long position, nuint count);

    [LibraryImport("libc", EntryPoint = "send", SetLastError = true)]
    private static partial nint Send(SafeSocketHandle target, ReadOnlySpan<byte> bytes, nuint count, int flags);
}
