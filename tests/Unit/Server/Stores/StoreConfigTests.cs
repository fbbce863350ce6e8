using System.Security.Cryptography;
using KRaftSharp.Broker.Config;
using KRaftSharp.Log.Remote.Layout;
using KRaftSharp.Log.Remote.Stores;
using KRaftSharp.Tiering.Stores;

namespace KRaftSharp.Tests.Unit.Server.Stores;

/// <summary>In the configs of these tests, a key that begins with a dot has the prefix of the plugin.</summary>
public sealed class StoreConfigTests
{
    private const string Url = "kraftsharp.remote.storage.url";
    private const string Backend = ".storage.backend.class=io.aiven.kafka.tieredstorage.storage.";
    private const string S3 = $"{Backend}s3.S3Storage .storage.s3.bucket.name=b";
    private const string Azure = $"{Backend}azure.AzureBlobStorage .storage.azure.container.name=c";

    [Fact]
    public void From_KeysOfThePluginForS3_AreAllUsed()
    {
        StoreConfig config = Read(
            $"remote.log.storage.manager.class.name=io.aiven.kafka.tieredstorage.RemoteStorageManager {S3} "
            + ".storage.s3.region=eu-west-1 .storage.s3.endpoint.url=http://127.0.0.1:1/ .key.prefix=shop- "
            + ".storage.s3.path.style.access.enabled=FALSE .storage.s3.storage.class=standard_ia .chunk.size=1024 "
            + ".storage.s3.multipart.upload.part.size=26214400 .storage.aws.access.key.id=id .segment.format=kafka "
            + ".storage.aws.secret.access.key=hunter2 .custom.metadata.fields.include=REMOTE_SIZE,object_key "
            + ".compression.enabled=false .encryption.enabled=false");

        StoreAddress wanted = new(StoreKind.S3, "b")
        {
            Region = "eu-west-1",
            Endpoint = "http://127.0.0.1:1",
            UsesPathStyle = false,
            StorageClass = "STANDARD_IA",
            PartBytes = 25 << 20,
            Login = config.Address!.Login,
        };
        Assert.Equal(wanted, config.Address);
        Assert.Equal(("id", "hunter2"), (wanted.Login.KeyId, wanted.Login.Secret));
        Assert.Equal(
            new LayoutOptions
            {
                KeyPrefix = "shop-",
                ChunkBytes = 1024,
                CustomFields = CustomFields.RemoteSize | CustomFields.ObjectKey,
            },
            config.Layout);
        Assert.Empty(config.Warnings);
        Assert.DoesNotContain("hunter2", $"{config} {config.Address.Login}");
    }

    [Theory]
    [InlineData($"{Azure} .storage.azure.account.name=a .storage.azure.account.key=k", "azure://c a k")]
    [InlineData($"{Azure} .storage.azure.endpoint.url=https://h .storage.azure.sas.token=t", "azure://c https://h t")]
    [InlineData($"{Url}=azure://c/p .storage.azure.connection.string=s", "azure://c/p s")]
    [InlineData($"{Url}=s3://b {S3} .storage.aws.access.key.id=i .storage.aws.secret.access.key=k", "s3://b k")]
    [InlineData($"remote.log.storage.manager.impl.prefix=my. {Url}=s3://b my.storage.s3.region=r", "s3://b r")]
    [InlineData($"{Url}=s3://b?storage-class=cold .storage.aws.credentials.file=/f", "s3://b /f COLD")]
    [InlineData(
        $"{S3} .storage.aws.access.key.id=i .storage.aws.secret.access.key=k .storage.aws.session.token=t",
        "s3://b k t")]
    public void From_UrlOrPluginKeys_GiveTheAddress(string keys, string wanted)
    {
        StoreConfig config = Read(keys);

        (StoreAddress address, StoreLogin login) = (config.Address!, config.Address!.Login);
        string?[] parts =
        [
            $"{address}", address.Region, address.Account, address.Endpoint, login.Secret, login.SasToken,
            login.ConnectionString, login.SessionToken, login.KeyFile, address.StorageClass,
        ];
        Assert.Equal(wanted, string.Join(' ', parts.OfType<string>()));
        Assert.Empty(config.Warnings);
    }

    [Fact]
    public void From_FolderOfThePlugin_IsTheFolderOfTheUrl() => Assert.Equal(
        Read($"{Url}=file:///srv/tier/").Address!.Root,
        Read($"{Backend}filesystem.FileSystemStorage .storage.root=/srv/tier").Address!.Root);

    [Theory]
    [InlineData("node.id=1", $"needs an object store: set {Url}")]
    [InlineData($"{Url}=s3://id:hunter2@b", $"{Url} is not valid")]
    [InlineData($"{Url}=file:///data/tier", "inside the log directory")]
    [InlineData($"{Url}=s3://other {S3}", "Keep one")]
    [InlineData("remote.log.storage.manager.class.name=com.example.Tier", "Java plugins cannot be loaded")]
    [InlineData($"{Backend}gcs.GcsStorage", "Google Cloud Storage, which is not supported")]
    [InlineData($"{Backend}s3.S3Storage", "rsm.config.storage.s3.bucket.name must be set")]
    [InlineData($"{S3} .segment.format=ICEBERG", "iceberg, which is not supported")]
    [InlineData($"{S3} .storage.aws.secret.access.key=hunter2", "rsm.config.storage.aws.access.key.id must be set")]
    [InlineData($"{S3} .storage.s3.endpoint.url=http://id:hunter2@h", "without credentials")]
    [InlineData($"{S3} .storage.s3.multipart.upload.part.size=1024", "a number from 5242880")]
    [InlineData($"{S3} .storage.s3.storage.class=GLACIER", "read at once")]
    [InlineData($"{S3} .encryption.enabled=yes", "true or false")]
    [InlineData($"{S3} .encryption.enabled=true", "rsm.config.encryption.key.pair.id must be set")]
    [InlineData($"{S3} .encryption.enabled=true .encryption.key.pair.id=a", "key.pairs is not usable")]
    [InlineData($"{S3} .encryption.key.pairs=a .encryption.key.pairs.a.private.key.file=hunter2", "no readable file")]
    [InlineData($"{S3} .custom.metadata.fields.include=SIZE", "REMOTE_SIZE")]
    [InlineData($"{Url}=s3://b?region=a .storage.s3.region=b", "differs from the URL")]
    [InlineData($"{Url}=s3://b?path-style=true .storage.s3.path.style.access.enabled=false", "differs from the URL")]
    [InlineData($"{S3} .storage.aws.session.token=hunter2", "rsm.config.storage.aws.access.key.id must be set")]
    [InlineData($"{S3} .storage.aws.credentials.file=/f .storage.aws.access.key.id=i", "two sets of credentials")]
    public void From_WrongKeys_AreRefusedByNameWithoutSecrets(string keys, string cause)
    {
        string message = Assert.Throws<NodeConfigException>(() => Read(keys)).Message;

        Assert.Contains(cause, message);
        Assert.DoesNotContain("hunter2", message);
    }

    [Theory]
    [InlineData(".compression.enabled=true")]
    [InlineData(".fetch.chunk.cache.size=hunter2")]
    [InlineData(".storage.azure.account.key=hunter2")]
    [InlineData(".storage.aws.credentials.provider.class=hunter2")]
    [InlineData(".encryption.key.pair.id=hunter2")]
    [InlineData("remote.log.storage.manager.class.name=com.example.Tier")]
    [InlineData("remote.log.storage.manager.class.path=/opt/*")]
    public void From_KeyWithoutEffect_IsNamedWithoutItsValue(string key)
    {
        string warning = Assert.Single(Read($"{Url}=s3://b {key}").Warnings);

        Assert.Contains($"{key.Split('=')[0]} has no effect: ", warning);
        Assert.DoesNotContain("hunter2", warning);
    }

    [Fact]
    public void From_TieringIsOff_GivesNoStoreAndSaysSo()
    {
        NodeConfig config = Parse($"remote.log.storage.system.enable=false {Url}=s3://b .chunk.size=1");

        Assert.Null(StoreConfig.From(config));
        Assert.Equal(2, StoreConfig.UnusedOn(config).Count());
    }

    [Fact]
    public void From_Encryption_ReadsTheKeyFiles()
    {
        Require.Keys();
        using RSA rsa = RSA.Create(2048);
        string[] files = [Path.GetTempFileName(), Path.GetTempFileName()];
        File.WriteAllText(files[0], rsa.ExportSubjectPublicKeyInfoPem());
        File.WriteAllText(files[1], "\uFEFF" + rsa.ExportPkcs8PrivateKeyPem().ReplaceLineEndings("\r\n"));

        StoreConfig config = Read($"{S3} .encryption.enabled=true .encryption.key.pair.id=a .encryption.key.pairs=a "
            + $".encryption.key.pairs.a.public.key.file={files[0]} "
            + $".encryption.key.pairs.a.private.key.file={files[1]}");

        Array.ForEach(files, File.Delete);
        Assert.NotNull(config.Layout.Keys);
        Assert.Empty(config.Warnings);
    }

    private static StoreConfig Read(string keys) => StoreConfig.From(Parse(keys))!;

    private static NodeConfig Parse(string keys)
    {
        Dictionary<string, string> properties = new() { ["remote.log.storage.system.enable"] = "true" };
        foreach (string[] pair in keys.Split(' ').Select(key => key.Split('=', 2)))
        {
            properties[pair[0].StartsWith('.') ? "rsm.config" + pair[0] : pair[0]] = pair[1];
        }

        ServerDefaults.AddTo(properties, "/data");
        return NodeConfig.Parse(properties, () => "localhost");
    }
}
