using System.Globalization;
using System.Numerics;
using System.Security.Cryptography;

namespace KRaftSharp.Broker.Security.Authentication;

/// <summary>Verifies EdDSA signatures (RFC 8032), which .NET lacks. All inputs are public, so the arithmetic need not
/// take constant time. Thread-safe.</summary>
internal sealed class EdwardsCurve
{
    private static readonly Point Neutral = new(0, 1, 1);

    private readonly BigInteger _prime;
    private readonly BigInteger _order;
    private readonly BigInteger _a;
    private readonly BigInteger _d;
    private readonly Func<byte[], byte[]> _hash;
    private readonly int _pointBytes;
    private readonly Point _base;

    // The curve is a x^2 + y^2 = 1 + d x^2 y^2.
    private EdwardsCurve(
        BigInteger prime, BigInteger order, int a, (int Numerator, int Denominator) d, string basePoint,
        Func<byte[], byte[]> hash)
    {
        (_prime, _order, _a, _hash, _pointBytes) = (prime, order, a, hash, basePoint.Length / 2);
        _d = Divide(d.Numerator, d.Denominator);
        _base = Decode(Convert.FromHexString(basePoint))!;
    }

    /// <summary>Returns null for another name, or if the system lacks the curve's hash function.</summary>
    public static EdwardsCurve? Named(string? name) => name switch
    {
        "Ed25519" => new(
            BigInteger.Pow(2, 255) - 19, BigInteger.Pow(2, 252) + Number("27742317777372353535851937790883648493"),
            -1, (-121665, 121666), "58" + new string('6', 62), static data => SHA512.HashData(data)),
        "Ed448" when Shake256.IsSupported => new(
            BigInteger.Pow(2, 448) - BigInteger.Pow(2, 224) - 1,
            BigInteger.Pow(2, 446) - Number("13818066809895115352007386748515426880336692474882178609894547503885"),
            1, (-39081, 1),
            "14fa30f25b790898adc8d74e2c13bdfdc4397ce61cffd33ad7c2a0051e9c78874098a36c7373ea4b62c7c9563720768824bcb66e"
                + "71463f6900",
            static data => Shake256.HashData((byte[])[.. "SigEd448\0\0"u8, .. data], 114)),
        _ => null,
    };

    /// <summary>True for a point of the curve, except the few whose signatures anyone can make.</summary>
    public bool IsPublicKey(byte[] key) => Decode(key) is { } point && !Combine(8, point, 0, Neutral).X.IsZero;

    public bool Verifies(byte[] key, ReadOnlySpan<byte> content, byte[] signature)
    {
        if (signature.Length != 2 * _pointBytes || Decode(key) is not { } signer
            || Decode(signature[.._pointBytes]) is not { } r)
        {
            return false;
        }

        BigInteger s = new(signature.AsSpan(_pointBytes), isUnsigned: true);
        if (s >= _order)
        {
            return false;
        }

        byte[] digest = _hash([.. signature.AsSpan(0, _pointBytes), .. key, .. content]);
        BigInteger k = new BigInteger(digest, isUnsigned: true) % _order;
        Point expected = Combine(s, _base, k, signer with { X = Reduce(-signer.X) });
        return expected.X == Reduce(r.X * expected.Z) && expected.Y == Reduce(r.Y * expected.Z);
    }

    private static BigInteger Number(string digits) => BigInteger.Parse(digits, CultureInfo.InvariantCulture);

    private BigInteger Reduce(BigInteger value)
    {
        BigInteger rest = value % _prime;
        return rest.Sign < 0 ? rest + _prime : rest;
    }

    private BigInteger Divide(BigInteger value, BigInteger by) =>
        Reduce(value * BigInteger.ModPow(Reduce(by), _prime - 2, _prime));

    // The bytes hold y, lowest first. Their highest bit is the lowest bit of x.
    private Point? Decode(byte[] bytes)
    {
        BigInteger oddBit = BigInteger.One << ((8 * _pointBytes) - 1);
        BigInteger number = new(bytes, isUnsigned: true);
        (BigInteger y, bool isOdd) = (number % oddBit, number >= oddBit);
        if (bytes.Length != _pointBytes || y >= _prime
            || SquareRoot(Divide((y * y) - 1, (_d * y * y) - _a)) is not { } x || (x.IsZero && isOdd))
        {
            return null;
        }

        return new Point(x.IsEven == isOdd ? _prime - x : x, y, 1);
    }

    // The prime of Ed448 is 3 modulo 4, and that of Ed25519 is 5 modulo 8.
    private BigInteger? SquareRoot(BigInteger square)
    {
        bool hasOneCandidate = _prime % 4 == 3;
        BigInteger root = BigInteger.ModPow(square, hasOneCandidate ? (_prime + 1) / 4 : (_prime + 3) / 8, _prime);
        if (!hasOneCandidate && Reduce(root * root) != square)
        {
            root = Reduce(root * BigInteger.ModPow(2, (_prime - 1) / 4, _prime));
        }

        return Reduce(root * root) == square ? root : null;
    }

    /// <summary>Returns m * first + n * second.</summary>
    private Point Combine(BigInteger m, Point first, BigInteger n, Point second)
    {
        Point[] steps = [Neutral, first, second, Add(first, second)];
        Point sum = Neutral;
        for (int bit = (int)BigInteger.Max(m, n).GetBitLength() - 1; bit >= 0; bit--)
        {
            int step = ((m >> bit).IsEven ? 0 : 1) + ((n >> bit).IsEven ? 0 : 2);
            sum = Add(sum, sum);
            sum = step == 0 ? sum : Add(sum, steps[step]);
        }

        return sum;
    }

    // On both curves this holds for all pairs of points, also for equal ones.
    private Point Add(Point one, Point other)
    {
        (BigInteger xx, BigInteger yy) = (Reduce(one.X * other.X), Reduce(one.Y * other.Y));
        (BigInteger zz, BigInteger dxy) = (Reduce(one.Z * other.Z), Reduce(_d * xx * yy));
        (BigInteger minus, BigInteger plus) = (Reduce((zz * zz) - dxy), Reduce((zz * zz) + dxy));
        return new Point(
            Reduce(zz * minus * ((one.X * other.Y) + (one.Y * other.X))), Reduce(zz * plus * (yy - (_a * xx))),
            Reduce(minus * plus));
    }

    /// <summary>The point (X / Z, Y / Z).</summary>
    private sealed record Point(BigInteger X, BigInteger Y, BigInteger Z);
}
