namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>The databases for which the package has statements of its own.</summary>
internal enum SqlDialect
{
    /// <summary>Any other database, such as SQL Server. It gets only statements that EF Core generates.</summary>
    Other,
    PostgreSql,
    Sqlite,

    /// <summary>MariaDB or MySQL.</summary>
    MySql,
}
