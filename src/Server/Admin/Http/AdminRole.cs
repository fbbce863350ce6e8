namespace KRaftSharp.Server.Admin.Http;

/// <summary>The permissions of a caller. Each role includes the ones before it.</summary>
public enum AdminRole
{
    /// <summary>Not authenticated. May call only open routes, such as the liveness probe.</summary>
    None,

    /// <summary>May call all read-only routes.</summary>
    Reader,

    /// <summary>May call all routes.</summary>
    Admin,
}
