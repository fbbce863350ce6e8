using System.Data.Common;
using System.Transactions;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.EntityFrameworkCore.Storage;

namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>Builds one statement that LINQ cannot express, with the names and types that the application's model gives
/// to one of our tables.</summary>
internal sealed class SqlTable(DbContext db, Type entity)
{
    /// <summary>The most keys in the list of one statement. SQL Server takes 2,100 parameters, and MariaDB turns a list
    /// of 1,000 into a join.</summary>
    public const int MaxKeys = 500;

    public const string OraclesMySqlProvider = "MySql.EntityFrameworkCore";

    private readonly IEntityType _type = db.Model.FindEntityType(entity)!;
    private readonly ISqlGenerationHelper _sql = db.GetService<ISqlGenerationHelper>();
    private readonly List<(IProperty Property, object Value)> _values = [];

    public string Name => _sql.DelimitIdentifier(_type.GetTableName()!, _type.GetSchema());

    /// <summary>False if the application has added properties, which only EF Core can fill.</summary>
    public bool HasOnlyOwnColumns => !_type.GetProperties().Any(property => property.IsShadowProperty());

    /// <summary>The table as the source of a delete or an update by keys on MariaDB, with the alias t.</summary>
    /// <remarks>InnoDB locks each row that such a statement reads. If it scans a range or a small table, it waits for
    /// the uncommitted rows of other transactions. With this hint, it reads only the rows of the listed keys.</remarks>
    public string ByPrimaryKey => $"{Name} AS t FORCE INDEX (PRIMARY)";

    public static SqlDialect DialectOf(DbContext db) => db.Database.ProviderName switch
    {
        "Npgsql.EntityFrameworkCore.PostgreSQL" => SqlDialect.PostgreSql,
        "Microsoft.EntityFrameworkCore.Sqlite" => SqlDialect.Sqlite,
        "Microting.EntityFrameworkCore.MySql" or "Pomelo.EntityFrameworkCore.MySql" or OraclesMySqlProvider =>
            SqlDialect.MySql,
        _ => SqlDialect.Other,
    };

    /// <summary>Returns EF Core's id of the open transaction, or the transaction of a scope, or null.</summary>
    public static object? TransactionOf(DbContext db) => db.Database.CurrentTransaction?.TransactionId
        ?? (object?)(db.Database.GetEnlistedTransaction() ?? Transaction.Current);

    public string Column(string property) => _sql.DelimitIdentifier(_type.GetProperty(property).GetColumnName());

    public string TypeOf(string property) => _type.GetProperty(property).GetRelationalTypeMapping().StoreType;

    /// <summary>Adds a parameter with the type of a column, and returns its placeholder.</summary>
    public string Value(string property, object value)
    {
        _values.Add((_type.GetProperty(property), value));
        return _sql.GenerateParameterNamePlaceholder($"v{_values.Count - 1}");
    }

    /// <summary>Returns the condition that a column has one of the values.</summary>
    public string IsIn<T>(string property, IEnumerable<T> values)
        where T : notnull =>
        $"{Column(property)} IN ({string.Join(", ", values.Select(value => Value(property, value)))})";

    public Task<int> ExecuteAsync(string sql, CancellationToken cancellation)
    {
        using DbCommand factory = db.Database.GetDbConnection().CreateCommand();
        object[] parameters =
        [
            .. _values.Select((one, index) => one.Property.GetRelationalTypeMapping()
                .CreateParameter(factory, _sql.GenerateParameterName($"v{index}"), one.Value)),
        ];
        return db.Database.ExecuteSqlRawAsync(sql, parameters, cancellation);
    }
}
