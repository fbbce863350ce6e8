namespace KRaftSharp.Tests;

/// <summary>A fact that is skipped without Azurite.</summary>
public sealed class AzureFactAttribute : FactAttribute
{
    public AzureFactAttribute() => Skip = StoreServer.MissingAzure;
}
