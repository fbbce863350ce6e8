namespace KRaftSharp.Tests.Interop.Stack;

/// <summary>Lets topics check each value against a JSON Schema: a number, or a text with two numbers.</summary>
internal sealed class ValidatedTopics(StackNodes cluster, string[] topics)
{
    private int _maximum = 1_000_000;

    public async Task EnforceAsync()
    {
        await RegisterAsync();
        foreach (string topic in topics)
        {
            await cluster.RunAsync(
                "topics", "alter", topic, "--config", "kraftsharp.schema.validation=payload",
                "--config", "kraftsharp.schema.validation.strict=true");
        }
    }

    /// <summary>Registers a new, compatible version for each topic.</summary>
    public async Task RegisterAsync()
    {
        string file = cluster.PathOf("number.json");
        await File.WriteAllTextAsync(file, $$"""
            {"anyOf":[{"type":"integer","maximum":{{_maximum++}}},{"type":"string","pattern":"^[0-9]+ [0-9]+$"}]}
            """);
        await Task.WhenAll(topics.Select(topic =>
            cluster.RunAsync("schemas", "register", $"{topic}-value", file, "--registry", cluster.RegistryUrls)));
    }

    /// <summary>Shows that the topics have validated all along.</summary>
    public async Task ExpectRefusalsAsync()
    {
        foreach (string topic in topics)
        {
            Exception? error = await Record.ExceptionAsync(() => cluster.ProduceAsync(topic, ["key\ttrue"]));
            Assert.Contains("does not match", error?.Message);
        }

        Console.WriteLine($"ok validation: {topics.Length} topics refuse a wrong record");
    }
}
