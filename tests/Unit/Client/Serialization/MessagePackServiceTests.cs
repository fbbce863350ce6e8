using System.Buffers;
using KRaftSharp.Client.Configuration;
using KRaftSharp.Client.MessagePack;
using KRaftSharp.Client.Serialization;
using MessagePack;
using MessagePack.Resolvers;
using Microsoft.Extensions.DependencyInjection;

namespace KRaftSharp.Tests.Unit.Client.Serialization;

public sealed class MessagePackServiceTests
{
    private static readonly Order Tea = new() { Id = 7, Name = "tea" };

    [Fact]
    public async Task Serde_DefaultOptions_WritesAndReadsMessagePack()
    {
        Serde<Order> serde = Register<Order>(null);

        byte[] bytes = await WriteAsync(serde, Tea);

        Assert.Equal([0x92, 7, 0xA3, .. "tea"u8], bytes);
        Assert.Equal(Tea, await ReadAsync(serde, bytes));
        Assert.Null(await ReadAsync(serde, null));
        await Assert.ThrowsAsync<FormatException>(() => ReadAsync(serde, "{}"u8.ToArray()));
    }

    [Fact]
    public async Task Serde_OwnOptions_UsesThemInBothDirections()
    {
        Serde<Plain> serde = Register<Plain>(
            MessagePackSerdes.Untrusted.WithResolver(ContractlessStandardResolver.Instance));

        byte[] bytes = await WriteAsync(serde, new Plain(7));

        Assert.Equal("""{"Id":7}""", MessagePackSerializer.ConvertToJson(bytes, null, CancellationToken.None));
        Assert.Equal(new Plain(7), await ReadAsync(serde, bytes));
    }

    [Fact]
    public async Task Serde_DefaultOptions_RefusesDeepNesting()
    {
        byte[] nestedArrays = [.. Enumerable.Repeat<byte>(0x91, 1000), 0];

        await Assert.ThrowsAsync<FormatException>(() => ReadAsync(Register<object>(null), nestedArrays));
    }

    [Fact]
    public void Registration_TypeWithoutAttributesOrNotPublic_NamesTheTypeAndTheRemedy()
    {
        Assert.Matches(
            @"Plain\..*\[MessagePackObject]", Assert.Throws<KafkaConfigException>(() => Register<Plain>(null)).Message);
        Assert.Matches(
            @"Hidden\..*public", Assert.Throws<KafkaConfigException>(() => Register<Hidden>(null)).Message);
    }

    private static Serde<T> Register<T>(MessagePackSerializerOptions? options)
    {
        using ServiceProvider provider = new ServiceCollection().AddMessagePackSerde<T>(options).BuildServiceProvider();
        return provider.GetRequiredService<Serde<T>>();
    }

    private static async Task<byte[]> WriteAsync<T>(Serde<T> serde, T value)
    {
        ArrayBufferWriter<byte> buffer = new();
        (await serde.ResolveAsync("orders", isKey: false)).Serializer.Serialize(value, buffer);
        return buffer.WrittenSpan.ToArray();
    }

    private static async Task<T> ReadAsync<T>(Serde<T> serde, byte[]? bytes) =>
        await serde.Deserializer.DeserializeAsync(
            bytes is null ? default(ReadOnlyMemory<byte>?) : bytes, CancellationToken.None);

    public sealed record Plain(int Id);

    [MessagePackObject]
    internal sealed record Hidden([property: Key(0)] int Id);
}
