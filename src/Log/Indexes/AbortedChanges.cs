using KRaftSharp.Log.Producers;
using KRaftSharp.Log.Storage;

namespace KRaftSharp.Log.Indexes;

/// <summary>The entries that the file of an <see cref="AbortedIndex"/> is to get. Any thread.</summary>
/// <param name="Stored">The number of those that it should have already.</param>
internal sealed record AbortedChanges(AppendList<AbortedTransaction> Entries, int Stored = 0)
{
    /// <summary>Writes the file durably, or deletes it if the index is empty.</summary>
    public void WriteTo(IStorage storage, string path)
    {
        if (Entries.Count == 0)
        {
            storage.Delete(path);
        }
        else if (Stored == 0 || !TryAppend(storage, path))
        {
            storage.WriteAtomically(path, AbortedIndex.Format(Entries.Span));
        }
    }

    private bool TryAppend(IStorage storage, string path)
    {
        long position = (long)Stored * AbortedIndex.EntrySize;
        using IStorageFile? file = storage.TryOpen(path, StorageOpenMode.Existing);
        if (file?.Length != position)
        {
            return false;
        }

        file.Write(AbortedIndex.Format(Entries.Span[Stored..]), position);
        file.Flush();
        return true;
    }
}
