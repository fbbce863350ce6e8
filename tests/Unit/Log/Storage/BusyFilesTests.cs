using KRaftSharp.Log.Storage;

namespace KRaftSharp.Tests.Unit.Log.Storage;

public sealed class BusyFilesTests
{
    private const int WindowsError = unchecked((int)0x80070000);

    private int _attempts;
    private int _waitedMs;

    [Theory]
    [InlineData(32)]
    [InlineData(145)]
    public void Retry_ScannerClosesTheFile_Succeeds(int code) =>
        Assert.Equal(4, Retry(new IOException("held", WindowsError | code), failures: 3));

    [Fact]
    public void Retry_AccessStaysDenied_FailsAfterTheLimit()
    {
        Assert.Throws<UnauthorizedAccessException>(() => Retry(new UnauthorizedAccessException(), int.MaxValue));

        Assert.InRange(_waitedMs, BusyFiles.MaxWaitMs, BusyFiles.MaxWaitMs + 100);
    }

    [Theory]
    [InlineData(2)] // not found
    [InlineData(23)] // a bad sector
    [InlineData(112)] // a full disk
    public void Retry_OtherError_FailsAtOnce(int code)
    {
        Assert.Throws<IOException>(() => Retry(new IOException("failed", WindowsError | code), failures: 1));

        Assert.Equal(0, _waitedMs);
    }

    [Fact]
    public void ReadAllBytes_NodeWritesTheFile_ReadsIt()
    {
        using LogFixture fixture = new();
        using IStorageFile index = fixture.Storage.Open($"{fixture.Root}/0.index", StorageOpenMode.OpenOrCreate);
        index.Write([7], 0);

        Assert.Equal([7], BusyFiles.ReadAllBytes($"{fixture.Root}/0.index"));
    }

    private int Retry(Exception error, int failures) =>
        BusyFiles.Retry(() => ++_attempts > failures ? _attempts : throw error, ms => _waitedMs += ms);
}
