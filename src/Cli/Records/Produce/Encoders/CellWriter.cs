using System.Globalization;
using System.Numerics;
using System.Text;
using System.Text.RegularExpressions;
using KRaftSharp.Cli.Input;
using KRaftSharp.Cli.Records.Produce.Options;
using KRaftSharp.Schemas.Tables;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Cli.Records.Produce.Encoders;

/// <summary>Writes the cell of a table as the JSON value of its field. The schema's encoder then checks its range.
/// </summary>
/// <remarks>It does not guess what 1.000, 3,50 or 01/02/2026 means. The methods return the reason if a cell does not
/// fit, as a clause that follows the cell's text, and write nothing then.</remarks>
internal sealed partial class CellWriter(JsonOutput json, CsvLayout layout)
{
    private readonly CellTimes _times = new(json, layout);

    /// <summary>Returns the reason if the cell does not fit the field, or else null.</summary>
    public string? Write(FieldType field, string cell)
    {
        bool allowsText = field.Cells is [.., { Kind: CellKind.Text }];
        string text = cell.Trim();
        string reason = "has no field in the schema";
        foreach (CellType type in field.Cells)
        {
            if (type.Kind == CellKind.Text)
            {
                json.String(cell);
                return null;
            }

            // If the field can be a string too, another type must not change the text, as it would for 007 or "yes".
            if (allowsText && type.Kind <= CellKind.Real && text is not ("true" or "false")
                && (type.Kind == CellKind.Boolean || !JsonNumber().IsMatch(text)))
            {
                continue;
            }

            if (Write(type, text) is not { } mismatch)
            {
                return null;
            }

            reason = mismatch;
        }

        return text.Length == 0
            ? "the cell is empty, but its field has no default and cannot be null"
            : $"'{TextFile.Excerpt(text)}' {reason}";
    }

    [GeneratedRegex(@"\A-?(?:0|[1-9][0-9]*)(?:\.[0-9]+)?\z")]
    private static partial Regex JsonNumber();

    [GeneratedRegex(@"\A(?:\+|(?<sign>-))?(?=\.?[0-9])(?<whole>[0-9]*)(?:\.(?<fraction>[0-9]*))?"
        + @"(?<exponent>[eE][+-]?[0-9]{1,3})?\z")]
    private static partial Regex WrittenNumber();

    private string? Write(CellType type, string text) => type.Kind switch
    {
        CellKind.Boolean => WriteBoolean(text),
        CellKind.Integer or CellKind.Decimal or CellKind.DecimalMessage or CellKind.Real =>
            WriteNumber(type.Kind, text),
        CellKind.Uuid => WriteUuid(text),
        CellKind.Symbol => WriteSymbol(type.Symbols, text),
        CellKind.Json => WriteJson(text),
        _ => _times.Write(type, text),
    };

    private string? WriteBoolean(string text)
    {
        bool? value = text.ToLowerInvariant() switch
        {
            "true" or "t" or "yes" or "y" or "1" => true,
            "false" or "f" or "no" or "n" or "0" => false,
            _ => null,
        };
        if (value is null)
        {
            return "is not true or false";
        }

        json.Bool(value.Value);
        return null;
    }

    private string? WriteNumber(CellKind kind, string text)
    {
        if (kind != CellKind.DecimalMessage
            && long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out long integer))
        {
            json.Integer(integer);
            return null;
        }

        if (kind == CellKind.Real && text is "NaN" or "Infinity" or "-Infinity")
        {
            json.String(text);
            return null;
        }

        string? number = layout.HasDecimalComma && text.Contains('.') ? null : ToJson(text);
        if (Mismatch(kind, text, number) is { } reason)
        {
            return reason;
        }

        if (kind == CellKind.DecimalMessage)
        {
            WriteDecimalMessage(number!);
        }
        else
        {
            json.Raw(Encoding.ASCII.GetBytes(kind == CellKind.Integer ? number!.Split('.')[0] : number!));
        }

        return null;
    }

    private string? Mismatch(CellKind kind, string text, string? number) => (kind, number) switch
    {
        (CellKind.Integer, null) => "is not a whole number in plain digits",
        (_, null) when layout.HasDecimalComma => "is not a number of the form 1234,5",
        (_, null) => "is not a number of the form 1234.5"
            + (text.LastIndexOf(',') > text.LastIndexOf('.') ? "; for a decimal comma, add --decimal-comma" : ""),
        (not CellKind.Real, _) when number.AsSpan().ContainsAny('e', 'E') =>
            "has an exponent, so a spreadsheet may have dropped some of its digits; export the column with all digits",

        // pandas writes 1200.0 in a column that has an empty cell. But 1.000 can mean a thousand.
        (CellKind.Integer, _) when number.Split('.') is [_, var zeros] && (zeros == "000" || zeros.Trim('0') != "") =>
            "is not a whole number in plain digits",
        _ => null,
    };

    private string? ToJson(string text)
    {
        text = layout.HasDecimalComma ? text.Replace(',', '.') : text;
        if (JsonNumber().IsMatch(text))
        {
            return text;
        }

        if (WrittenNumber().Match(text) is not { Success: true, Groups: var parts })
        {
            return null;
        }

        string fraction = parts["fraction"].Length > 0 ? $".{parts["fraction"]}" : "";
        return $"{parts["sign"]}{parts["whole"].Value.TrimStart('0').PadLeft(1, '0')}{fraction}{parts["exponent"]}";
    }

    private void WriteDecimalMessage(string number)
    {
        string digits = number.Replace(".", "", StringComparison.Ordinal);
        json.StartObject();
        json.Name("value");
        json.Base64(BigInteger.Parse(digits, CultureInfo.InvariantCulture).ToByteArray(isBigEndian: true));
        json.Name("precision");
        json.Integer(Math.Max(digits.TrimStart('-', '0').Length, 1));
        json.Name("scale");
        json.Integer(number.Split('.') is [_, var fraction] ? fraction.Length : 0);
        json.EndObject();
    }

    private string? WriteUuid(string text)
    {
        if (!Guid.TryParse(text, out Guid id))
        {
            return "is not a UUID";
        }

        json.String(id.ToString());
        return null;
    }

    private string? WriteSymbol(IReadOnlyList<string> symbols, string text)
    {
        string[] matches = symbols.Contains(text)
            ? [text]
            : [.. symbols.Where(symbol => symbol.Equals(text, StringComparison.OrdinalIgnoreCase))];
        if (matches is not [var only])
        {
            return $"is not one of {TextFile.Excerpt(string.Join(", ", symbols))}";
        }

        json.String(only);
        return null;
    }

    private string? WriteJson(string text)
    {
        const string Reason = "is not a list or an object in JSON";
        if (text is not ['{' or '[', ..])
        {
            return Reason;
        }

        byte[] utf8 = Encoding.UTF8.GetBytes(text);
        try
        {
            JsonInput.Open(utf8).Dispose();
        }
        catch (FormatException)
        {
            return Reason;
        }

        json.Raw(utf8);
        return null;
    }
}
