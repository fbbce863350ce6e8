using KRaftSharp.Log.Checkpoints;
using KRaftSharp.Log.Storage;

namespace KRaftSharp.Log.Epochs;

/// <summary>Writes the leader epochs of a log. A tiered log gets a second copy of the file, because its remote records
/// are found by their epochs, and those cannot be rebuilt from the local batches.</summary>
internal static class EpochFiles
{
    public const string CopyName = "kraftsharp-epochs";

    public static void Write(IStorage storage, string directory, byte[] epochs, bool isTiered)
    {
        byte[] bytes = CheckpointSeal.Add(epochs);
        storage.WriteAtomically(SegmentFiles.Path(directory, SegmentFiles.LeaderEpochCheckpoint), bytes);
        if (isTiered)
        {
            storage.WriteAtomically(SegmentFiles.Path(directory, CopyName), bytes);
        }
    }
}
