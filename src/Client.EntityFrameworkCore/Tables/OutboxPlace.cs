using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;

namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>Identifies the table to which a context writes its events. It can hold a password, so it is never logged.
/// </summary>
internal readonly record struct OutboxPlace(string? Database, string? Table)
{
    public static OutboxPlace Of(DbContext db)
    {
        // If the application has created the connection itself, its connection string is no stable identity: the driver
        // removes the password from it when the connection opens. So the server and the database are used.
        string? database = RelationalOptionsExtension.Extract(db.GetService<IDbContextOptions>()).Connection is { } own
            ? $"{own.DataSource}/{own.Database}"
            : db.Database.GetConnectionString();
        return new(database, db.Model.FindEntityType(typeof(KafkaOutboxRow))?.GetSchemaQualifiedTableName());
    }
}
