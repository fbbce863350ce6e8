using System.CommandLine.Parsing;
using System.Globalization;
using KRaftSharp.Server.Operations;

namespace KRaftSharp.Cli;

/// <summary>Parses an option whose name ends with its unit, such as <c>--linger-ms</c>.</summary>
internal static class UnitOption
{
    public static int Parse(ArgumentResult argument)
    {
        (string name, string text) = (((OptionResult)argument.Parent!).Option.Name, argument.Tokens[0].Value);
        try
        {
            if (int.TryParse(ConfigUnits.Resolve(name, text), CultureInfo.InvariantCulture, out int number))
            {
                return number;
            }

            argument.AddError($"{name} must be a number up to {int.MaxValue}, not '{text}'");
        }
        catch (FormatException error)
        {
            argument.AddError(error.Message);
        }

        return 0;
    }
}
