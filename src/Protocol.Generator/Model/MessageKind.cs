namespace KRaftSharp.Protocol.Generator.Model;

/// <summary>The kind of a message, which its schema declares by a keyword: a request or a response, a header, plain
/// data, or a record of the metadata log or of an internal topic.</summary>
internal enum MessageKind
{
    Request,
    Response,
    Header,
    Data,
    Metadata,
    RemoteLog,
    GroupKey,
    GroupValue,
    TransactionKey,
    TransactionValue,
    ShareKey,
    ShareValue,
}
