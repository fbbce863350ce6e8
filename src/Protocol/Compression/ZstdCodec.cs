namespace KRaftSharp.Protocol.Compression;

/// <summary>Concatenated zstd frames. The window is limited to 128 MiB, as in the library and in Kafka.</summary>
/// <remarks>Levels are -131072 to 22. An empty payload decompresses to nothing, as in Kafka.</remarks>
internal sealed unsafe class ZstdCodec : IPayloadCodec
{
    private readonly IZstdApi _api;
    private readonly ZstdContexts _compressors;
    private readonly ZstdContexts _decompressors;

    public ZstdCodec(IZstdApi api)
    {
        _api = api;
        _compressors = new ZstdContexts(api.CreateCompressor, api.FreeCompressor);
        _decompressors = new ZstdContexts(api.CreateDecompressor, api.FreeDecompressor);
    }

    public CompressionCodec Id => CompressionCodec.Zstd;

    public int DefaultLevel => 3;

    /// <summary>Creates the codec with the system library, or with managed code if that is missing.</summary>
    public static ZstdCodec Create() => new((IZstdApi?)NativeZstdApi.TryLoad() ?? new ManagedZstdApi());

    public void Compress(ReadOnlySpan<byte> source, PooledBytes destination, int level)
    {
        Span<byte> room = destination.GetSpan(checked((int)_api.Bound((nuint)source.Length)));
        nint context = _compressors.Take();
        try
        {
            fixed (byte* from = source, to = room)
            {
                nuint written =
                    _api.Compress(context, to, (nuint)room.Length, from, (nuint)source.Length, level);
                if (_api.IsError(written))
                {
                    throw new InsufficientMemoryException("zstd compression failed");
                }

                destination.Advance((int)written);
            }
        }
        finally
        {
            _compressors.Return(context);
        }
    }

    public PayloadDecoder OpenDecoder() => new Decoder(_api, _decompressors);

    private sealed class Decoder : PayloadDecoder
    {
        // A context keeps the window that it has filled, up to 128 MiB outside the heap. So a context that has produced
        // more than this is freed instead of being returned to the pool.
        private const long MaxBytesOfReusedContext = 8 * 1024 * 1024;

        private readonly IZstdApi _api;
        private readonly ZstdContexts _contexts;
        private nint _context;
        private int _position;
        private long _produced;
        private bool _frameComplete = true;

        public Decoder(IZstdApi api, ZstdContexts contexts)
        {
            _api = api;
            _contexts = contexts;
            _context = contexts.Take();
            api.Reset(_context);
        }

        protected override int Decode(ReadOnlySpan<byte> source, Span<byte> destination)
        {
            fixed (byte* from = source, to = destination)
            {
                var input = new ZstdBuffer { Start = from, Size = (nuint)source.Length, Position = (nuint)_position };
                var output = new ZstdBuffer { Start = to, Size = (nuint)destination.Length };
                while (output.Position == 0)
                {
                    bool atEnd = input.Position == input.Size;
                    if (atEnd && _frameComplete)
                    {
                        break;
                    }

                    nuint result = _api.Decompress(_context, ref output, ref input);
                    if (_api.IsError(result))
                    {
                        return -1;
                    }

                    _frameComplete = result == 0;
                    if (atEnd && output.Position == 0 && !_frameComplete)
                    {
                        return -1; // the payload ends inside a frame
                    }
                }

                _position = (int)input.Position;
                _produced += (long)output.Position;
                return (int)output.Position;
            }
        }

        protected override void Release()
        {
            nint context = Interlocked.Exchange(ref _context, 0);
            if (context != 0 && _produced > MaxBytesOfReusedContext)
            {
                _api.FreeDecompressor(context);
            }
            else if (context != 0)
            {
                _contexts.Return(context);
            }
        }
    }
}
