namespace KRaftSharp.Tests;

/// <summary>A fact that is skipped without SeaweedFS.</summary>
public sealed class S3FactAttribute : FactAttribute
{
    public S3FactAttribute() => Skip = StoreServer.MissingS3;
}
