using KRaftSharp.Registry.Api;

namespace KRaftSharp.Tests.Unit.Registry;

public sealed class SubjectChangeTests
{
    [Fact]
    public async Task Requests_ThroughTheLifeOfASubject_TellOnlyWhatTheyChange()
    {
        MemoryRegistry registry = new();
        foreach ((string line, string body, string expected) in new[]
        {
            ("POST /subjects/s/versions", MemoryRegistry.Body("'int'"), "s: registered version 1 with id 1"),
            ("POST /subjects/s/versions", MemoryRegistry.Body("'int'"), ""),
            ("POST /subjects/s/versions", MemoryRegistry.Body("'string'"), ""),
            ("PUT /config", "{'compatibility':'NONE','defaultMetadata':{'properties':{'a':'secret'}}}",
                ": changed the settings to compatibilityLevel=NONE, defaultMetadata=[hidden]"),
            ("PUT /mode/t", "{'mode':'READONLY'}", "t: changed the mode to READONLY"),
            ("DELETE /subjects/s", "", "s: deleted all versions"),
            ("DELETE /subjects/s?permanent=true", "", "s: permanently deleted version 1"),
        })
        {
            RegistryResponse response = await registry.SendAsync(MemoryRegistry.RequestOf(line, body));

            Assert.Equal(
                expected, string.Concat(response.Changes.Select(one => $"{one.Subject}: {one.Verb} {one.Detail}")));
        }
    }
}
