using KRaftSharp.Log.Storage;

namespace KRaftSharp.Tests.Unit.Log.Storage;

public sealed class DiskErrorsTests
{
    [Fact]
    public void Denial_OfAPathThatDoesNotExist_NamesTheUsersOrTheMount()
    {
        Assert.SkipUnless(FileStatus.IsSupported, "only Linux tells the owner");

        Assert.StartsWith(
            "This process runs as user 501, and /usr belongs to user 0. Give user 501 the data directory",
            DiskErrors.RemedyFor(new UnauthorizedAccessException(), "/usr/absent/data", 501));
        Assert.Contains("ReadWritePaths=", DiskErrors.Translate(new IOException("Read-only", 30), "/data").Message);
        Assert.EndsWith(": Broken", DiskErrors.Translate(new IOException("Broken", 5), "/data").Message);
    }
}
