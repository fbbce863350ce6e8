using KRaftSharp.Log.Remote.Stores;
using KRaftSharp.Protocol.Primitives;

namespace KRaftSharp.Tests.Unit.Log.Remote;

public sealed class StoreUrlTests
{
    [Theory]
    [InlineData("s3://bucket", "s3://bucket", "")]
    [InlineData("\uFEFF S3://bucket//a/b/ \r\n", "s3://bucket/a/b", "a/b/")]
    [InlineData("s3://bucket/a%20b?region=eu-west-1", "s3://bucket/a b", "a b/")]
    [InlineData("AZURE://box/a", "azure://box/a", "a/")]
    [InlineData("azblob://box/", "azure://box", "")]
    public void Parse_Cloud_FindsTheRootAndThePrefix(string url, string name, string prefix)
    {
        StoreAddress address = StoreAddress.Parse(url);

        Assert.Equal((name, prefix), (address.ToString(), address.Prefix));
    }

    [Fact]
    public void Parse_Options_AreRead()
    {
        StoreAddress s3 = StoreAddress.Parse("s3://b/p?endpoint=http://127.0.0.1:8333/&Region=auto&path-style=False");
        StoreAddress azure = StoreAddress.Parse("azure://c?account=shop&endpoint=https%3A%2F%2Fhost%2Fshop");

        Assert.Equal(("http://127.0.0.1:8333", "auto", "p/"), (s3.Endpoint, s3.Region, s3.Prefix));
        Assert.False(s3.UsesPathStyle);
        Assert.Equal(("https://host/shop", "shop"), (azure.Endpoint, azure.Account));
    }

    [Theory]
    [InlineData("file:///srv/a%20b/", "/srv/a b")]
    [InlineData("FILE://localhost/srv/a", "/srv/a")]
    [InlineData("file:/srv/x/../a", "/srv/a")]
    [InlineData("/srv/a%20b", "/srv/a%20b")]
    [InlineData("./~/s3//a", "~/s3/a")]
    [InlineData("backups/12:00", "backups/12:00")]
    public void Parse_Folder_GivesTheFullPath(string url, string path) =>
        Assert.Equal(Portable.Slashes(Path.GetFullPath(path)), StoreAddress.Parse(url).Root);

    [Theory]
    [InlineData(" ", "empty")]
    [InlineData("gs://bucket", "Google Cloud Storage")]
    [InlineData("ftp://bucket", "ftp:// is not")]
    [InlineData("\"s3://bucket\"", "without quotes")]
    [InlineData("s3:/bucket", "two slashes")]
    [InlineData("s3://", "name of a bucket")]
    [InlineData("s3://host:9000/bucket", "?endpoint=")]
    [InlineData("s3://id:hunter2@bucket/a", "variables")]
    [InlineData("s3://bucket/a/../b", "prefix")]
    [InlineData("s3://bucket?secret=hunter2", "endpoint and region")]
    [InlineData("s3://bucket?endpoint=http://id:hunter2@host", "without credentials")]
    [InlineData("s3://bucket?sse=hunter2", "aws:kms")]
    [InlineData("s3://bucket?kms-key=a&sse=aes256", "does not go with")]
    [InlineData("s3://bucket?kms-key=a%0D%0Ahunter2", "ARN")]
    [InlineData("s3://bucket?storage-class=glacier", "read at once")]
    [InlineData("s3://bucket?path-style", "true or false")]
    [InlineData("azure://box?sig=hunter2", "endpoint and account")]
    [InlineData("azure://box?account=a.b/hunter2", "an account")]
    [InlineData("https://shop.blob.core.windows.net/box?sig=hunter2", "azure://CONTAINER")]
    [InlineData("s3//bucket/a", "lacks ://")]
    [InlineData("s3/bucket", "lacks ://")]
    [InlineData("hunter2@nas:/srv", "another machine")]
    [InlineData("nas.example:/srv", "another machine")]
    [InlineData("~/backups", "not replaced")]
    [InlineData("$(BACKUP_URL)", "not replaced")]
    [InlineData("'/srv/a'", "quotes")]
    [InlineData("shop.s3.amazonaws.com/a", "address of a server")]
    [InlineData("file:tier", "absolute path")]
    public void Parse_WrongText_NamesTheCauseAndNoSecret(string url, string cause)
    {
        string message = Assert.Throws<FormatException>(() => StoreAddress.Parse(url)).Message;

        Assert.Contains(cause, message);
        Assert.DoesNotContain("hunter2", message);
    }

    [Theory]
    [InlineData(@"D:\backups")]
    [InlineData("D:/backups")]
    [InlineData(@"\\nas\backups")]
    [InlineData("//nas/backups")]
    public void Parse_PathOfWindows_IsAFolderOnlyThere(string path) =>
        Assert.Equal(OperatingSystem.IsWindows(), Record.Exception(() => StoreAddress.Parse(path)) is null);

    [Fact]
    public void Parse_RelativePathForANode_IsRefused() =>
        Assert.Throws<FormatException>(() => StoreUrl.Parse("backups/history", allowsRelativePath: false));

    [Fact]
    public void Parse_AnyText_GivesAnAddressOrAFormatError()
    {
        string[] pieces =
        [
            "s3:", "azure:", "file:", "//", "/", "\\", "..", "b", "C:", "?", "&", "=", "endpoint", "http://", "%",
            "%00", "%2F", "@", " ", "\0", "ü", "\ud800", "//b?sse=", "//b?kms-key=", "&storage-class=",
        ];
        Prng random = new(38);
        for (int i = 0; i < 5000; i++)
        {
            string text = string.Concat(Enumerable.Range(0, random.Below(9))
                .Select(at => pieces[random.Below(at == 0 ? 5 : pieces.Length)]));

            Assert.True(Record.Exception(() => StoreAddress.Parse(text)) is null or FormatException, text);
        }
    }
}
