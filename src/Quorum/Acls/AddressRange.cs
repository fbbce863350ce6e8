using System.Buffers.Binary;
using System.Globalization;
using System.Net;

namespace KRaftSharp.Quorum.Acls;

/// <summary>The host of an ACL: one IP address or a CIDR block. IPv4-mapped addresses count as IPv4.</summary>
internal readonly record struct AddressRange(UInt128 Bits, int PrefixLength, bool IsIPv4)
{
    private const int IPv4Bits = 32;
    private const int IPv6Bits = 128;

    // The bits before the IPv4 address in ::ffff:10.0.0.1.
    private const uint MappedPrefix = 0xffff;

    /// <summary>Returns null for a host name or malformed text. Names are never resolved.</summary>
    public static AddressRange? TryParse(string text)
    {
        int slash = text.IndexOf('/', StringComparison.Ordinal);
        string host = slash < 0 ? text : text[..slash];

        bool hasColon = host.Contains(':', StringComparison.Ordinal);
        if (slash >= 0 && !hasColon)
        {
            // Kafka reads the numbers of a block as decimal, even with leading zeros.
            host = string.Join('.', host.Split('.').Select(
                static part => part.Length > 1 ? part[..^1].TrimStart('0') + part[^1] : part));
        }

        // .NET's parser also accepts "10.1", octal numbers and a port, which are no valid hosts here. It would also
        // look up the interface of a scope such as %eth0, so that is cut off.
        if (host.StartsWith('[') || !IPAddress.TryParse(host.Split('%')[0], out IPAddress? address)
            || (!hasColon && address.ToString() != host))
        {
            return null;
        }

        AddressRange single = Of(address);
        if (slash < 0)
        {
            return single;
        }

        return int.TryParse(text.AsSpan(slash + 1), NumberStyles.None, CultureInfo.InvariantCulture, out int length)
            && length <= single.PrefixLength && !address.IsIPv4MappedToIPv6
            ? single with { PrefixLength = length }
            : null;
    }

    public bool Contains(IPAddress address)
    {
        AddressRange other = Of(address);
        return other.IsIPv4 == IsIPv4 && (int)UInt128.LeadingZeroCount(other.Bits ^ Bits) >= PrefixLength;
    }

    private static AddressRange Of(IPAddress address)
    {
        Span<byte> bytes = stackalloc byte[IPv6Bits / 8];
        bytes.Clear();
        address.TryWriteBytes(bytes, out int count);
        UInt128 bits = BinaryPrimitives.ReadUInt128BigEndian(bytes);

        // Each request comes here, and IPAddress.IsIPv4MappedToIPv6 allocates if the JIT fails to optimize it.
        return bits >> IPv4Bits == MappedPrefix
            ? new AddressRange(bits << (IPv6Bits - IPv4Bits), IPv4Bits, IsIPv4: true)
            : new AddressRange(bits, count * 8, IsIPv4: count * 8 == IPv4Bits);
    }
}
