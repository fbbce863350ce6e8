namespace KRaftSharp.Protocol;

/// <summary>The part of the health that a DescribeCluster request asks for; see <see cref="HealthTag"/>.</summary>
public enum HealthQuery
{
    None,

    /// <summary>Only the lack of an active controller. A broker that has one responds without the field.</summary>
    Outage,

    /// <summary>All findings. Needs DESCRIBE on the cluster.</summary>
    Full,
}
