namespace KRaftSharp.Log.Remote.Stores;

/// <summary>The secrets that a config gives for a store. Without any, a driver reads the usual variables.</summary>
/// <remarks>It is a class and not a C# record, whose <c>ToString</c> would print the secrets.</remarks>
public sealed class StoreLogin
{
    /// <summary>The id of an S3 access key.</summary>
    public string? KeyId { get; init; }

    /// <summary>The secret of an S3 access key, or the key of an Azure account.</summary>
    public string? Secret { get; init; }

    /// <summary>The token of a temporary S3 access key.</summary>
    public string? SessionToken { get; init; }

    /// <summary>The path of a file with an S3 access key, as Aiven's plugin reads it.</summary>
    public string? KeyFile { get; init; }

    public string? SasToken { get; init; }

    public string? ConnectionString { get; init; }
}
