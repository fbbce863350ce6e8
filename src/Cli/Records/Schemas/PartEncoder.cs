namespace KRaftSharp.Cli.Records.Schemas;

/// <summary>Converts the text of a key or value to its bytes.</summary>
/// <exception cref="FormatException">The text does not fit the format.</exception>
internal delegate ReadOnlyMemory<byte> PartEncoder(ReadOnlyMemory<byte> text);
