using System.Reflection;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Tests.Unit.Architecture;

/// <summary>Operators filter the log output by event id, so an id names one message.</summary>
public sealed class LogEventIdTests
{
    private const BindingFlags Declared = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Static
        | BindingFlags.Instance | BindingFlags.DeclaredOnly;

    // Client.Hosting is left out: it logs under the category of the application's own service class.
    [Fact]
    public void EventIds_OfServerAndClient_AreUnique()
    {
        ILookup<int, string> messages = (
            from project in (string[])["Log", "Quorum", "Broker", "Server", "Client"]
            from type in Assembly.Load($"KRaftSharp.{project}").GetTypes()
            from method in type.GetMethods(Declared)
            from message in method.GetCustomAttributes<LoggerMessageAttribute>()
            select (Id: message.EventId, Name: $"{type.Name}.{method.Name}"))
            .ToLookup(message => message.Id, message => message.Name);

        Assert.NotEmpty(messages);
        Assert.All(messages, names => Assert.True(names.Count() == 1, $"{names.Key}: {string.Join(", ", names)}"));
    }
}
