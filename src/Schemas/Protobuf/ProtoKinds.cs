namespace KRaftSharp.Schemas.Protobuf;

internal enum BlockKind
{
    File,
    Message,
    Group,
    Enum,
    Oneof,
    Extend,
    Service,
    Rpc,
}

/// <summary>The kinds of imports, in the order in which they are printed.</summary>
internal enum ImportKind
{
    Plain,
    Public,
    Weak,
}

internal enum RangeKind
{
    Reserved,
    Extensions,
}

/// <summary>The labels of fields, with their numbers in a descriptor.</summary>
internal enum FieldLabel
{
    Optional = 1,
    Required,
    Repeated,
}

/// <summary>The types of fields, with their numbers in a descriptor.</summary>
internal enum FieldKind
{
    Double = 1,
    Float,
    Int64,
    Uint64,
    Int32,
    Fixed64,
    Fixed32,
    Bool,
    String,
    Group,
    Message,
    Bytes,
    Uint32,
    Enum,
    Sfixed32,
    Sfixed64,
    Sint32,
    Sint64,
}

/// <summary>The encodings of a value, with their numbers in a tag.</summary>
internal enum WireType
{
    Varint,
    Fixed64,
    Sized,
    GroupStart,
    GroupEnd,
    Fixed32,
}
