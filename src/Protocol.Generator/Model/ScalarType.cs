namespace KRaftSharp.Protocol.Generator.Model;

/// <summary>The types that a field of a schema can have, apart from structs.</summary>
internal enum ScalarType
{
    Bool,
    SByte,
    Short,
    Int,
    Long,
    UShort,
    UInt,
    Double,
    String,
    Uuid,
    Bytes,
    Records,
}
