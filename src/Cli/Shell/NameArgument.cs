using System.CommandLine;
using KRaftSharp.Operations;

namespace KRaftSharp.Cli;

/// <summary>The words by which a list is filtered.</summary>
internal sealed class NameArgument : Argument<string[]>
{
    public NameArgument(string things)
        : base("word")
    {
        Description = $"Only {things} whose name has all these words, in any case; * stands for any text";
        Arity = ArgumentArity.ZeroOrMore;
    }

    public NameFilter Read(ToolContext context) => new(string.Join(' ', context.Value(this) ?? []));
}
