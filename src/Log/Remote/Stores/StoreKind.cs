namespace KRaftSharp.Log.Remote.Stores;

/// <summary>The kinds of stores that a URL can name.</summary>
public enum StoreKind
{
    Folder,
    S3,
    Azure,
}
