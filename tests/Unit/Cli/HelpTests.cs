using System.CommandLine;
using System.Text.RegularExpressions;
using KRaftSharp.Cli;
using KRaftSharp.Cli.Output;

namespace KRaftSharp.Tests.Unit.Cli;

public sealed partial class HelpTests
{
    private readonly RootCommand _root = Tool.CreateRoot();

    private IEnumerable<Command> Shown => _root.Subcommands.Where(command => !command.Hidden);

    [Fact]
    public void Commands_Each_IsInOneGroup() => Assert.Equal(
        Shown.Select(command => command.Name).Order(), CommandTable.Groups.SelectMany(one => one.Commands).Order());

    [Fact]
    public void Commands_ExceptTheHelpItself_HaveAnExample() => Assert.Equal(
        ["help", "version"], Shown.Select(one => one.Name).Where(name => CommandTable.ExamplesOf(name).Length == 0));

    [Fact]
    public void Examples_Each_Parses() => Assert.All(CommandTable.Examples.Concat(CommandTable.ExamplesOf("")), line =>
    {
        string[] words = [.. ShellWord().Matches(CommandTable.ArgumentsOf(line))
            .Select(word => word.Value.Trim('\'')).TakeWhile(word => word != ">")];

        Assert.Null(Usage.FindError(_root.Parse(words)));
    });

    [Fact]
    public void Help_OfEachCommand_FitsInto80ColumnsAndEndsWithTheGeneralOptions() => Assert.All(All(_root), command =>
    {
        using StringWriter output = new();
        HelpPage.Write(command, new ToolConfiguration { Output = output, Width = 80 });
        string help = Portable.Lines(output);

        Assert.All(help.Split('\n'), line => Assert.True(line.Length < 80, line));
        Assert.All(command.Options.Where(option => !option.Hidden), option => Assert.Contains(option.Name, help));
        Assert.DoesNotContain("--timeout-ms <", help.Split("General options:")[0]);
    });

    [Theory]
    [InlineData("x")]
    [InlineData("99999999999999999999")]
    [InlineData("")]
    public void Errors_WrongValueForAnyOptionOrArgument_NameNoType(string value) => Assert.All(
        from command in All(_root).Skip(1)
        from option in command.Options.Select(one => one.Name).Append(value)
        select (string[])[.. CommandErrors.PathOf(command).Split(' '), option, value],
        words => Assert.All(
            _root.Parse(words).Errors,
            error => Assert.DoesNotMatch(@"System\.|KRaftSharp\.|must be valid", PlainErrors.Of(error))));

    private static IEnumerable<Command> All(Command command) => command.Subcommands.SelectMany(All).Prepend(command);

    [GeneratedRegex(@"'[^']*'|\S+")]
    private static partial Regex ShellWord();
}
