namespace KRaftSharp.Log.Remote.Layout;

/// <summary>The values of the plugin's key <c>custom.metadata.fields.include</c>.</summary>
[Flags]
public enum CustomFields
{
    None = 0,
    RemoteSize = 1,
    ObjectPrefix = 2,
    ObjectKey = 4,
}
