using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace KRaftSharp.Tests.Integration.Databases;

/// <summary>EF Core builds a service provider for each kind of options, and throws when a process has more than twenty.
/// Our tests together have that many, so the options of each context must allow it.</summary>
internal static class ManyProviders
{
    public static DbContextOptionsBuilder AllowManyProviders(this DbContextOptionsBuilder options) =>
        options.ConfigureWarnings(warnings => warnings.Ignore(CoreEventId.ManyServiceProvidersCreatedWarning));
}
