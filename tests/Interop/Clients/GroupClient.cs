namespace KRaftSharp.Tests.Interop.Clients;

/// <summary>A client that can be a member of a group, as a process.</summary>
internal enum GroupClient
{
    Kcat,
    Python,
    KafkaJs,
    Platformatic,
    Java,
}
