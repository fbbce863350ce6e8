using System.CommandLine;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Primitives;

namespace KRaftSharp.Cli.Server;

/// <summary><c>storage random-uuid</c>: generates an id for a new cluster.</summary>
internal static class StorageRandomUuidCommand
{
    public static Uuid Next() => new Prng((ulong)Random.Shared.NextInt64()).NextUuid();

    public static Command Create()
    {
        Command command = new("random-uuid", "Print a random id");
        command.SetAction(_ => Console.WriteLine(Next()));
        return command;
    }
}
