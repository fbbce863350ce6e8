using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;

namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>Identifies the table to which a context writes its events. It can hold a password, so it is never logged.
/// </summary>
internal readonly record struct OutboxPlace(string? Database, string? Table)
{
    public static OutboxPlace Of(DbContext db)
    {
        // A connection that the application has created changes its connection string when it opens, to hide the
        // password.
        string? database = RelationalOptionsExtension.Extract(db.GetService<IDbContextOptions>()).Connection is { } own
            ? $"{own.DataSource}/{own.Database}"
            : db.Database.GetConnectionString();
        return new(database, db.Model.FindEntityType(typeof(KafkaOutboxRow))?.GetSchemaQualifiedTableName());
    }
}
