using KRaftSharp.Client.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Metadata;

namespace KRaftSharp.Tests.Integration.Databases.Released;

/// <summary>The context of an application that added its migration with release 0.6. EF Core's tools wrote the
/// generated files of this folder with that release, so never generate them again.</summary>
internal abstract class ReleasedDb(DbContextOptions options) : DbContext(options)
{
    protected override void OnModelCreating(ModelBuilder modelBuilder)
    {
        modelBuilder.AddKafkaTables();

        // Many teams give a default length to each column that has none.
        foreach (IMutableProperty property in modelBuilder.Model.GetEntityTypes().SelectMany(it => it.GetProperties()))
        {
            bool hasLength = property.ClrType == typeof(string) || property.ClrType == typeof(byte[]);
            property.SetMaxLength(property.GetMaxLength() ?? (hasLength ? 20 : null));
        }
    }

    internal sealed class Sqlite(DbContextOptions<Sqlite> options) : ReleasedDb(options);

    internal sealed class Postgres(DbContextOptions<Postgres> options) : ReleasedDb(options);

    internal sealed class MariaDb(DbContextOptions<MariaDb> options) : ReleasedDb(options);

    internal sealed class SqlServer(DbContextOptions options) : ReleasedDb(options);
}
