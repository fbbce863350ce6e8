using System.Reflection;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Tests.Unit.Architecture;

/// <summary>Operators filter the log output by event id, so an id names one message.</summary>
public sealed class LogEventIdTests
{
    private const BindingFlags Declared = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Static
        | BindingFlags.Instance | BindingFlags.DeclaredOnly;

    // Client.Hosting is left out: it logs under the category of the application's own service class.
    private static IEnumerable<MethodInfo> Messages =>
        from project in (string[])
            ["Log", "Quorum", "Broker", "Mirror", "Tiering", "Operations", "Backup", "Server", "Client"]
        from type in Assembly.Load($"KRaftSharp.{project}").GetTypes()
        from method in type.GetMethods(Declared)
        where method.IsDefined(typeof(LoggerMessageAttribute))
        select method;

    [Fact]
    public void EventIds_OfServerAndClient_AreUnique()
    {
        ILookup<int, string> messages = Messages.ToLookup(
            method => method.GetCustomAttribute<LoggerMessageAttribute>()!.EventId,
            method => $"{method.DeclaringType!.Name}.{method.Name}");

        Assert.NotEmpty(messages);
        Assert.All(messages, names => Assert.True(names.Count() == 1, $"{names.Key}: {string.Join(", ", names)}"));
    }

    /// <summary>The compiler's text for a record, such as <c>Point { X = 0 }</c>, is not for operators.</summary>
    [Fact]
    public void Arguments_OfAllMessages_HaveATextOfTheirOwn() => Assert.Empty(
        from method in Messages
        from parameter in method.GetParameters()
        let type = Nullable.GetUnderlyingType(parameter.ParameterType) ?? parameter.ParameterType
        where type.GetMethod(nameof(ToString), [])?.IsDefined(typeof(CompilerGeneratedAttribute)) == true
        select $"{method.Name}: {type.Name}");
}
