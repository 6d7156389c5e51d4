using System.Globalization;
using Raft.ReplicatedActors.Typed;

namespace Raft.ReplicatedActors.Ordering;

/// <summary>A type whose values can be keys: of an index, or of a stored dictionary.</summary>
/// <param name="Order">Names its order. Types with the same one have the same keys, as all integers do.</param>
/// <param name="Expected">What a text must be, for errors.</param>
/// <param name="Key">Returns the sort key of a value.</param>
/// <param name="Parse">Returns a value that <paramref name="Key"/> takes; null if the text is not one.</param>
internal sealed record OrderedType(string Order, string Expected, Func<object, string> Key, Func<string, object?> Parse)
{
    private static readonly CultureInfo Invariant = CultureInfo.InvariantCulture;

    /// <summary>Any other form would leave open which number is the month.</summary>
    private static readonly string[] DateForms =
    [
        "yyyy-MM-dd", "yyyy-MM-ddTHH:mmK", "yyyy-MM-dd HH:mmK", "yyyy-MM-ddTHH:mm:ss.FFFFFFFK", "yyyy-MM-dd HH:mm:ss.FFFFFFFK",
    ];

    private static readonly OrderedType Text = new("text", "a text", value => SortKeys.Of(TextOf(value)!), text => text);

    private static readonly OrderedType Number = new(
        "number",
        "a number such as 12.5",
        value => SortKeys.Of(Convert.ToDecimal(value, Invariant)),
        text => decimal.TryParse(text, NumberStyles.Float, Invariant, out var number) ? number : null);

    private static readonly OrderedType Instant = new(
        "instant",
        "a date such as 2027-01-31 or 2027-01-31T14:05:00Z",
        value => SortKeys.Of(value is DateTime date ? InUtc(date).Ticks : ((DateTimeOffset)value).UtcTicks),
        text => DateTimeOffset.TryParseExact(text.Trim(), DateForms, Invariant, DateTimeStyles.AssumeUniversal, out var date)
            ? date
            : null);

    private static readonly Dictionary<Type, OrderedType> Others = new()
    {
        [typeof(string)] = Text,
        [typeof(char)] = Text,
        [typeof(DateTime)] = Instant,
        [typeof(DateTimeOffset)] = Instant,
        [typeof(bool)] = Parsed<bool>("bool", "true or false", flag => SortKeys.Of(flag ? 1 : 0)),
        [typeof(Guid)] = Parsed<Guid>("guid", "a Guid", SortKeys.Of),
        [typeof(TimeSpan)] = new(
            "duration",
            "a duration such as 01:30:00, or 2.01:30:00 with days",
            time => SortKeys.Of(((TimeSpan)time).Ticks),
            text => text.Contains(':', StringComparison.Ordinal) && TimeSpan.TryParseExact(text, "c", Invariant, out var time)
                ? time
                : null),
        [typeof(TimeOnly)] = Parsed<TimeOnly>("time", "a time such as 14:05", time => SortKeys.Of(time.Ticks)),
        [typeof(DateOnly)] = new(
            "day",
            "a date such as 2027-01-31",
            day => SortKeys.Of(((DateOnly)day).DayNumber),
            text => DateOnly.TryParseExact(text.Trim(), "O", Invariant, DateTimeStyles.None, out var day) ? day : null),
        [typeof(double)] = new(
            "double",
            Number.Expected,
            number => SortKeys.Of((double)number),
            text => double.TryParse(text, NumberStyles.Float, Invariant, out var number) ? number : null),
        [typeof(float)] = new(
            "float",
            Number.Expected,
            number => SortKeys.Of((float)number),
            text => float.TryParse(text, NumberStyles.Float, Invariant, out var number) ? number : null),
    };

    public bool IsText => Order == Text.Order;

    public bool IsReal => Order is "double" or "float";

    public bool IsNumber => IsReal || ReferenceEquals(this, Number);

    /// <summary>What operators call the type.</summary>
    public string Name
    {
        get => field ?? Order switch
        {
            "instant" => "date and time, UTC",
            "day" => "date",
            "bool" => Expected,
            "guid" => "Guid",
            _ => IsReal ? Number.Order : Order,
        };
        private init;
    }

    /// <summary>The interface of a reference to an actor, whose key is its name; null for any other type.</summary>
    private Type? Actor { get; init; }

    /// <returns>Null if the type has no order.</returns>
    public static OrderedType? Of(Type type) =>
        Nullable.GetUnderlyingType(type) is { } underlying ? Of(underlying)
        : type.IsEnum ? OfEnum(type)
        : Type.GetTypeCode(type) is (>= TypeCode.SByte and <= TypeCode.UInt64) or TypeCode.Decimal ? Number
        : type.IsInterface && type.IsAssignableTo(typeof(IActor)) ? Text with { Actor = type }
        : Others.GetValueOrDefault(type);

    /// <summary>Returns a value as a text that <see cref="Parse"/> reads, in any culture and time zone.</summary>
    public static string? TextOf(object? value) => value switch
    {
        IActor actor => actor.GetName(),
        DateTime date => InUtc(date).ToString("O", Invariant),
        DateTimeOffset or DateOnly or TimeOnly => ((IFormattable)value).ToString("O", Invariant),
        IFormattable other => other.ToString(format: null, Invariant),
        _ => value?.ToString(),
    };

    /// <exception cref="ArgumentException">It is a text that can't be a key.</exception>
    public string KeyOf(object? value) => value is null ? SortKeys.Null : Key(value);

    /// <summary>Returns what an operator means by a text, who may have copied a reference from a state.</summary>
    public string Meant(string text) =>
        Actor is not null && text.Split('/', 2) is [var type, var name] && ActorInterface.Find(type, Actor) is not null
            ? name
            : text;

    /// <summary>Returns the last instant of a day in UTC; null unless this type has instants, and the text is a day.</summary>
    public string? EndOfDay(string text) => Order == Instant.Order && Others[typeof(DateOnly)].Parse(text) is DateOnly day
        ? TextOf(day.ToDateTime(TimeOnly.MaxValue, DateTimeKind.Utc))
        : null;

    /// <summary>A date without a kind counts as UTC, because the nodes may be in different time zones.</summary>
    private static DateTime InUtc(DateTime date) => date.Kind == DateTimeKind.Local ? date.ToUniversalTime() : date;

    private static OrderedType Parsed<T>(string order, string expected, Func<T, string> key)
        where T : IParsable<T> =>
        new(order, expected, value => key((T)value), text => T.TryParse(text, Invariant, out var value) ? value : null);

    /// <summary>Enum.TryParse would combine a list of any enum's members into another member.</summary>
    private static OrderedType OfEnum(Type type) => Number with
    {
        Name = type.Name,
        Expected = $"one of {string.Join(", ", Enum.GetNames(type).Take(20))}",
        Parse = text => (!text.Contains(',', StringComparison.Ordinal) || type.IsDefined(typeof(FlagsAttribute), inherit: false))
            && (Enum.TryParse(type, text, out var value) || Enum.TryParse(type, text, ignoreCase: true, out value))
                ? value
                : null,
    };
}
