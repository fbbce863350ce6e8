using System.CommandLine;

namespace KRaftSharp.Cli;

/// <summary>Creates the arguments that take several words.</summary>
internal static class ListArgument
{
    public static Argument<string[]> Required(string name, string description) =>
        new(name) { Description = description, Arity = ArgumentArity.OneOrMore };

    public static Argument<string[]> Optional(string name, string description) =>
        new(name) { Description = description, Arity = ArgumentArity.ZeroOrMore };
}
