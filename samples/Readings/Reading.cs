using MessagePack;

namespace Readings;

// MessagePack needs a public type. It stores the members by their numbers, so never reuse a number.
[MessagePackObject]
public sealed record Reading([property: Key(0)] string Sensor, [property: Key(1)] double Celsius);
