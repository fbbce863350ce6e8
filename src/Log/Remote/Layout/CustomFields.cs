namespace KRaftSharp.Log.Remote.Layout;

/// <summary>The facts that go into a segment's <c>CustomMetadata</c>, as the setting
/// <c>custom.metadata.fields.include</c> of Aiven's plugin names them.</summary>
[Flags]
public enum CustomFields
{
    None = 0,
    RemoteSize = 1,
    ObjectPrefix = 2,
    ObjectKey = 4,
}
