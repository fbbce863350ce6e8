namespace KRaftSharp.Tests.Integration.Client.Reading;

/// <summary>The ways in which an application can read.</summary>
public enum Way
{
    Polls,
    Loop,
    TypedLoop,
    BatchLoop,
    Handler,
    TypedHandler,
    BatchHandler,
    ShareLoop,
    ShareHandler,
    Service,
    BatchService,
    Worker,
}
