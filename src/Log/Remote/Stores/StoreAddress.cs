namespace KRaftSharp.Log.Remote.Stores;

/// <summary>The place of a store and the way to reach it.</summary>
/// <param name="Root">The bucket, the container, or the absolute path of the folder with forward slashes.</param>
public sealed record StoreAddress(StoreKind Kind, string Root)
{
    /// <summary>The text before every key in a bucket or a container. It is empty or ends in a slash.</summary>
    public string Prefix { get; init; } = "";

    /// <summary>The URL of a compatible server, without a slash at its end.</summary>
    public string? Endpoint { get; init; }

    public string? Region { get; init; }

    /// <summary>The storage account of Azure.</summary>
    public string? Account { get; init; }

    /// <summary>False to put the bucket into the host name. By default, only AWS itself gets it there.</summary>
    public bool? UsesPathStyle { get; init; }

    public string? StorageClass { get; init; }

    /// <summary>The server-side encryption of S3, as its header names it; null for the bucket's default.</summary>
    public string? Encryption { get; init; }

    /// <summary>The id, alias or ARN of the key for an encryption by KMS.</summary>
    public string? KmsKey { get; init; }

    /// <summary>The size of the parts in which a large object is written.</summary>
    public int PartBytes { get; init; } = 8 << 20;

    public StoreLogin Login { get; init; } = new();

    /// <summary>Reads a store's URL or the path of a folder.</summary>
    /// <exception cref="FormatException">The text is neither. The message shows no secret of it.</exception>
    public static StoreAddress Parse(string text) => StoreUrl.Parse(text);

    /// <summary>Returns the URL of the place alone.</summary>
    public override string ToString() => Kind switch
    {
        StoreKind.Folder => $"file://{(Root.StartsWith('/') ? "" : "/")}{Root}",
        StoreKind.S3 => $"s3://{Root}/{Prefix}".TrimEnd('/'),
        _ => $"azure://{Root}/{Prefix}".TrimEnd('/'),
    };
}
