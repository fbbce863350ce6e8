using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace KRaftSharp.Protocol.Security;

/// <summary>Writes names as Java's X500Principal does (RFC 2253), so that existing ACLs and rules match.</summary>
public static class DistinguishedNames
{
    private static readonly Dictionary<string, string> Keywords = new()
    {
        ["2.5.4.3"] = "CN",
        ["2.5.4.6"] = "C",
        ["2.5.4.7"] = "L",
        ["2.5.4.8"] = "ST",
        ["2.5.4.9"] = "STREET",
        ["2.5.4.10"] = "O",
        ["2.5.4.11"] = "OU",
        ["0.9.2342.19200300.100.1.1"] = "UID",
        ["0.9.2342.19200300.100.1.25"] = "DC",
    };

    /// <exception cref="CryptographicException">The name is malformed.</exception>
    public static string Format(X500DistinguishedName name)
    {
        try
        {
            Stack<string> parts = [];
            for (AsnReader all = new AsnReader(name.RawData, AsnEncodingRules.DER).ReadSequence(); all.HasData;)
            {
                List<string> attributes = [];
                for (AsnReader set = all.ReadSetOf(skipSortOrderValidation: true); set.HasData;)
                {
                    attributes.Add(FormatAttribute(set.ReadSequence()));
                }

                parts.Push(string.Join('+', attributes));
            }

            return string.Join(',', parts);
        }
        catch (AsnContentException error)
        {
            throw new CryptographicException("the name in the certificate is malformed", error);
        }
    }

    private static string FormatAttribute(AsnReader attribute)
    {
        string oid = attribute.ReadObjectIdentifier();
        ReadOnlySpan<byte> encoded = attribute.PeekEncodedValue().Span;
        Encoding? encoding = (UniversalTagNumber)encoded[0] switch
        {
            UniversalTagNumber.UTF8String or UniversalTagNumber.PrintableString or UniversalTagNumber.IA5String
                or UniversalTagNumber.GeneralString => Encoding.UTF8,
            UniversalTagNumber.T61String => Encoding.Latin1,
            UniversalTagNumber.BMPString => Encoding.BigEndianUnicode,
            _ => null,
        };
        return Keywords.TryGetValue(oid, out string? keyword) && encoding is not null
            ? $"{keyword}={Escape(encoding.GetString(attribute.PeekContentBytes().Span))}"
            : $"{keyword ?? oid}=#{Convert.ToHexStringLower(encoded)}";
    }

    private static string Escape(string value)
    {
        (int first, int last) =
            (value.AsSpan().IndexOfAnyExcept(' ', '\r'), value.AsSpan().LastIndexOfAnyExcept(' ', '\r'));
        return string.Concat(value.Select((c, i) => c switch
        {
            '\0' => "\\00",
            _ when i < first || i > last || ",=+<>#;\"\\".Contains(c) => $"\\{c}",
            _ => $"{c}",
        }));
    }
}
