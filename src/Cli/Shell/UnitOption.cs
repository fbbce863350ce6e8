using System.CommandLine.Parsing;
using System.Globalization;
using KRaftSharp.Operations;

namespace KRaftSharp.Cli;

/// <summary>Parses options that take a value with a unit.</summary>
internal static class UnitOption
{
    /// <summary>Parses an option whose name ends with its unit, such as <c>--linger-ms</c>.</summary>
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

    public static long ParseThrottle(string text)
    {
        try
        {
            string number = ConfigUnits.Resolve(ReassignmentThrottle.LeaderRate, text);
            return long.TryParse(number, CultureInfo.InvariantCulture, out long rate) && rate > 0
                ? rate
                : throw new FormatException();
        }
        catch (FormatException)
        {
            throw new ArgumentException($"--throttle must be 1 or more bytes per second, such as 20MB, not '{text}'");
        }
    }
}
