namespace KRaftSharp.Log.Remote.Stores;

/// <summary>The kinds of calls to a store.</summary>
public enum StoreCall
{
    Write,
    Create,
    Read,
    List,
    Delete,
    Abort,
}
