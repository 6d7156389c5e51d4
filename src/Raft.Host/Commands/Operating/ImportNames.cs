using System.Globalization;
using System.IO.Hashing;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using Raft.Host.Client;

namespace Raft.Host.Commands.Operating;

/// <summary>Finds the names that an import has twice, which the service sees only within a batch. It keeps hashes.</summary>
internal sealed class ImportNames
{
    private const int MaxDepth = 1000;

    private readonly Dictionary<UInt128, long> _lines = [];
    private readonly Dictionary<UInt128, long> _respelt = [];

    /// <summary>
    /// The first two lines that spell one Guid or one number differently. Only the service knows whether the kind has such keys,
    /// or texts, for which these are two actors.
    /// </summary>
    public (long First, long Second)? Alike { get; private set; }

    /// <exception cref="CommandFailedException">An earlier line has the same name.</exception>
    public void Add(long number, ReadOnlySpan<byte> line)
    {
        if (NameIn(line) is not { } name) return;
        if (_lines.TryGetValue(HashOf(name), out var first))
            throw new CommandFailedException($"lines {first} and {number} both have the name '{name}'.");
        var usual = Guid.TryParse(name, out var id) ? id.ToString()
            : long.TryParse(name, CultureInfo.InvariantCulture, out var key) ? key.ToString(CultureInfo.InvariantCulture)
            : name;
        var hash = HashOf(usual);
        if (_lines.TryGetValue(hash, out first) || _respelt.TryGetValue(hash, out first)) Alike ??= (first, number);
        else if (usual != name) _respelt.Add(hash, number);
        _lines.Add(HashOf(name), number);
    }

    private static UInt128 HashOf(string name) => XxHash128.HashToUInt128(MemoryMarshal.AsBytes(name.AsSpan()));

    /// <summary>Returns null for an empty line, and for a wrong one, of which the service says what is wrong.</summary>
    private static string? NameIn(ReadOnlySpan<byte> line)
    {
        var json = new Utf8JsonReader(line, isFinalBlock: false, new(new JsonReaderOptions { MaxDepth = MaxDepth }));
        try
        {
            while (json.Read())
            {
                if (json is { TokenType: JsonTokenType.PropertyName, CurrentDepth: 1 }
                    && "name".Equals(json.GetString(), StringComparison.OrdinalIgnoreCase) && json.Read())
                    return json.TokenType == JsonTokenType.Number ? Encoding.UTF8.GetString(json.ValueSpan) : json.GetString();
            }

            return null;
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            return null;
        }
    }
}
