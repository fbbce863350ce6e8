using System.CommandLine.Parsing;
using System.Globalization;
using System.Text.RegularExpressions;

namespace KRaftSharp.Cli;

/// <summary>Words the errors of .NET and of the argument parser without the names of types and parameters.</summary>
internal static partial class PlainErrors
{
    public static string Of(Exception error) => error is ArgumentException { ParamName: { } name }
        ? error.Message.Replace($" (Parameter '{name}')", "", StringComparison.Ordinal)
        : error.Message;

    public static string Of(ParseError error)
    {
        (string Name, Type Type)? symbol = error.SymbolResult switch
        {
            OptionResult result => (result.Option.Name, result.Option.ValueType),
            ArgumentResult { Parent: OptionResult result } => (result.Option.Name, result.Option.ValueType),
            ArgumentResult result => ($"<{result.Argument.Name}>", result.Argument.ValueType),
            _ => null,
        };
        return symbol is var (name, type) && WrongType().Match(error.Message) is { Success: true } found
            ? $"{name} must be {Describe(type, found.Groups[1].Value)}, not '{found.Groups[1].Value}'"
            : string.Join(' ', error.Message.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries));
    }

    private static string Describe(Type type, string text)
    {
        type = type.GetElementType() ?? Nullable.GetUnderlyingType(type) ?? type;
        return Type.GetTypeCode(type) switch
        {
            _ when type.IsEnum =>
                $"one of {string.Join(", ", Enum.GetNames(type).Select(name => name.ToLowerInvariant()))}",
            TypeCode.Boolean => "true or false",
            TypeCode.Object or TypeCode.String => typeof(FileSystemInfo).IsAssignableFrom(type) ? "a path" : "valid",
            _ when !double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out _) => "a number",
            TypeCode.Int16 => $"a whole number up to {short.MaxValue}",
            TypeCode.UInt16 => $"a whole number from 0 to {ushort.MaxValue}",
            TypeCode.Int32 => $"a whole number up to {int.MaxValue}",
            _ => "a whole number of at most 18 digits",
        };
    }

    [GeneratedRegex("^Cannot parse argument '(.*?)' (?:for (?:option|command) '[^']*' )?as expected type",
        RegexOptions.Singleline)]
    private static partial Regex WrongType();
}
