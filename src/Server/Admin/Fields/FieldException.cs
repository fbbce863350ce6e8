namespace KRaftSharp.Server.Admin.Fields;

/// <summary>Rejects a request that would do something else than it says.</summary>
internal sealed class FieldException(string message) : Exception(message);
