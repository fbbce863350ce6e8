using KRaftSharp.Client.Admin;
using KRaftSharp.Protocol.Security;

namespace KRaftSharp.Cli.Security;

/// <summary>The names of SCRAM mechanisms on a command line.</summary>
internal static class ScramNames
{
    public static string Name(this ScramMechanism one) => ScramAlgorithm.Find((sbyte)one)?.Name ?? $"{(sbyte)one}";

    public static ScramMechanism Parse(string known) => (ScramMechanism)ScramAlgorithm.Find(known)!.Number;
}
