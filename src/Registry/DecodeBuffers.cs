using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Registry;

/// <summary>A buffer for each thread that decodes records. Growing a new one for each large record would cause full
/// garbage collections. The references are weak, so idle threads keep no memory.</summary>
internal sealed class DecodeBuffers(int maxBytes)
{
    private readonly ThreadLocal<WeakReference<JsonOutput>> _buffers = new(static () => new(null!));

    public int MaxBytes => maxBytes;

    /// <summary>Returns the current thread's buffer, empty.</summary>
    public JsonOutput OfThread()
    {
        if (!_buffers.Value!.TryGetTarget(out JsonOutput? buffer))
        {
            _buffers.Value.SetTarget(buffer = new JsonOutput(maxBytes));
        }

        buffer.Clear();
        return buffer;
    }
}
