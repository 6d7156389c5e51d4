using System.Reflection;

namespace Raft.ReplicatedActors;

/// <summary>
/// Finds the fields that hot reload has added to a module. Its table of fields grows with the edit itself, whereas
/// <see cref="Type.GetFields()"/> answers from a cache that is cleared only afterwards.
/// </summary>
internal sealed class AddedFields
{
    // The table of fields (ECMA-335, II.22.15), as the upper byte of a token.
    private const int Table = 0x04 << 24;
    private const int MaxRows = 1 << 24;

    private readonly Module _module;
    private int _rows;

    public AddedFields(Module module)
    {
        _module = module;
        for (var step = MaxRows / 2; step > 0; step /= 2)
        {
            if (Has(_rows + step, out _)) _rows += step;
        }
    }

    /// <summary>Returns those that are new since the last call.</summary>
    public List<FieldInfo> Take()
    {
        var added = new List<FieldInfo>();
        for (; Has(_rows + 1, out var field); _rows++)
        {
            if (field is not null) added.Add(field);
        }

        return added;
    }

    private bool Has(int row, out FieldInfo? field)
    {
        field = null;
        try
        {
            field = _module.ResolveField(Table | row);
            return true;
        }
        catch (Exception e) when (e is ArgumentException or BadImageFormatException or TypeLoadException or IOException)
        {
            return e is not ArgumentOutOfRangeException;
        }
    }
}
