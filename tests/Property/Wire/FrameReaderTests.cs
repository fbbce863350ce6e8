using System.Buffers.Binary;
using FsCheck.Xunit;
using KRaftSharp.Broker.Network;
using KRaftSharp.Broker.Network.Streams;

namespace KRaftSharp.Tests.Property.Wire;

/// <summary>Framing of arbitrary input: invalid lengths, incomplete frames and any chunking. Memory depends on the
/// received bytes, never on a declared length.</summary>
public sealed class FrameReaderTests
{
    private const int MaxFrameBytes = 100 * 1024 * 1024;
    private const int MinBytes = 64 * 1024;

    /// <summary>The maximum ratio of buffer size to received bytes.</summary>
    private const int MaxGrowth = 8;

    [Property(MaxTest = 200)]
    public void Frames_InAnyPortions_ComeWholeAndInOrder(byte[][] bodies, byte[] portions)
    {
        byte[] stream = [.. bodies.SelectMany(Framed)];
        RequestMemory budget = new(ListenerKind.Broker, TimeProvider.System);
        using FrameReader reader = new(MaxFrameBytes, budget.Open(Assert.Fail));
        List<byte[]> taken = [];
        Queue<IDisposable> held = new();
        int sent = 0;
        for (int i = 0; sent < stream.Length; i++)
        {
            int portion = portions.Length == 0 ? 1 : 1 + portions[i % portions.Length];
            int count = Math.Min(Math.Min(portion, stream.Length - sent), reader.GetReceiveBuffer().Length);
            stream.AsSpan(sent, count).CopyTo(reader.GetReceiveBuffer().Span);
            reader.Advance(count);
            sent += count;
            while (reader.TryTake(out ReadOnlyMemory<byte> frame, out IDisposable? owner))
            {
                taken.Add(frame.ToArray());
                held.Enqueue(owner!);
            }

            Assert.True(budget.UsedBytes >= reader.PendingBytes + (held.Count > 0 ? 1 : 0));
            while (held.Count > portion % 4)
            {
                held.Dequeue().Dispose();
            }
        }

        Assert.Equal(bodies, taken);
        Assert.Equal(0, reader.PendingBytes);
        foreach (IDisposable owner in held)
        {
            owner.Dispose();
        }

        Assert.Equal(0, budget.UsedBytes); // although the reader keeps a receive buffer
    }

    [Fact]
    public void IdleConnections_AfterLargeFrames_KeepBoundedBuffers()
    {
        RequestMemory memory = new(ListenerKind.Broker, TimeProvider.System, heapBytes: 32 << 20);
        long keptBytes = 0;
        for (int i = 0; i < 50; i++)
        {
            FrameReader reader = new(MaxFrameBytes, memory.Open(Assert.Fail));
            Send(reader, Prefix(1_000_000));
            IDisposable? owner;
            while (!reader.TryTake(out _, out owner))
            {
                reader.Advance(Math.Min(reader.GetReceiveBuffer().Length, 1_000_004 - reader.PendingBytes));
            }

            owner!.Dispose();
            keptBytes += reader.GetReceiveBuffer().Length;
        }

        Assert.InRange(keptBytes, 1 << 20, memory.SoftLimitBytes);
    }

    [Fact]
    public void Buffer_OfSmallFrames_StaysSmallUntilItIsFilled()
    {
        using FrameReader reader = new(MaxFrameBytes, budget: null);
        for (int i = 0; i < 100; i++)
        {
            Send(reader, [.. Framed(new byte[300])]);
            Assert.True(reader.TryTake(out _, out IDisposable? owner));
            owner!.Dispose();
            Assert.Equal(2048, reader.GetReceiveBuffer().Length);
        }

        Send(reader, [.. Framed(new byte[2044])]);
        Assert.True(reader.TryTake(out _, out IDisposable? full));
        full!.Dispose();
        Assert.Equal(16 * 1024, reader.GetReceiveBuffer().Length);
    }

    [Theory]
    [InlineData(-1)]
    [InlineData(int.MinValue)]
    [InlineData(MaxFrameBytes + 1)]
    [InlineData(int.MaxValue)]
    public void Length_ThatCannotBe_IsAFault(int length)
    {
        using FrameReader reader = new(MaxFrameBytes, budget: null);
        Send(reader, Prefix(length));

        Assert.False(reader.TryTake(out _, out _));
        Assert.Equal(length, reader.InvalidLength);
    }

    [Fact]
    public void Length_OfZero_IsAnEmptyFrame()
    {
        using FrameReader reader = new(MaxFrameBytes, budget: null);
        Send(reader, Prefix(0));

        Assert.True(reader.TryTake(out ReadOnlyMemory<byte> frame, out IDisposable? owner));
        Assert.True(frame.IsEmpty);
        owner!.Dispose();
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(5000)]
    [InlineData(300_000)]
    public void Length_ThatIsNotKept_CostsNoMemory(int sent)
    {
        using FrameReader reader = new(MaxFrameBytes, budget: null);
        Send(reader, Prefix(MaxFrameBytes));
        for (int i = 0; i < sent; i++)
        {
            Assert.InRange(reader.GetReceiveBuffer().Length, 1, MinBytes + (MaxGrowth * reader.PendingBytes));
            reader.Advance(1);
        }

        Assert.InRange(reader.GetReceiveBuffer().Length, 1, MinBytes + (MaxGrowth * reader.PendingBytes));
        Assert.False(reader.TryTake(out _, out _));
    }

    [Theory]
    [InlineData(20, 1)]
    [InlineData(95, 1)]
    [InlineData(200, 2)]
    public void HugeFrame_InSmallReceives_NeedsFewHugeArrays(int megabytes, int arrays)
    {
        using FrameReader reader = new(megabytes << 20, budget: null);
        Send(reader, Prefix(megabytes << 20));
        HashSet<int> capacities = [];
        while (!reader.HasCompleteFrame())
        {
            int free = reader.GetReceiveBuffer().Length;
            capacities.Add(reader.PendingBytes + free);
            reader.Advance(Math.Min(free, 256 * 1024));
        }

        Assert.Equal(arrays, capacities.Count(static bytes => bytes > 16 << 20));
    }

    private static void Send(FrameReader reader, byte[] bytes)
    {
        bytes.CopyTo(reader.GetReceiveBuffer().Span);
        reader.Advance(bytes.Length);
    }

    private static byte[] Prefix(int length)
    {
        byte[] prefix = new byte[sizeof(int)];
        BinaryPrimitives.WriteInt32BigEndian(prefix, length);
        return prefix;
    }

    private static byte[] Framed(byte[] body) => [.. Prefix(body.Length), .. body];
}
