using System.Net;
using Raft.Actors.Membership;
using Raft.Actors.Remote.Addresses;
using Raft.Actors.Storage;

namespace Raft.Actors.Remote.Joining;

/// <summary>
/// The names under which the <see cref="KnownMembers"/> were found. A stored address may belong to a stranger by now, as after
/// <c>docker-compose down</c> and <c>up</c>, so it is dialled only when a name resolves to it again. Each line of the file is an
/// address and its name; earlier releases would ignore a <c>known-members</c> with such lines. Thread-safe.
/// </summary>
internal sealed class KnownNames
{
    /// <summary>The name of the file.</summary>
    public const string FileName = "known-names";

    private readonly Lock _lock = new();
    private readonly string _file;
    private readonly KnownMembers _known;
    private readonly HashSet<HostPort> _stored;
    private readonly bool _hasMoved;
    private Dictionary<HostPort, string> _names;
    private NodeDirectory? _directory;

    /// <summary>What the names resolve to; null until they have been looked up.</summary>
    private HashSet<HostPort>? _listed;

    /// <param name="folder">The data folder.</param>
    /// <param name="known">The members, as they were read from it.</param>
    /// <param name="self">The address of this process.</param>
    public KnownNames(string folder, KnownMembers known, HostPort self)
    {
        (_file, _known, _stored) = (Path.Combine(folder, FileName), known, [.. known.Addresses]);
        _hasMoved = _stored.Count > 0 && !_stored.Contains(self);
        _names = Read(_file);
    }

    /// <summary>The known addresses that may be dialled now.</summary>
    public IReadOnlyList<HostPort> Addresses => [.. _known.Addresses.Where(address => MayDial(address, address))];

    /// <summary>Makes a directory hold back the stored addresses of nodes, also those that a log names.</summary>
    public void Guard(NodeDirectory directory)
    {
        directory.MayDial = node => MayDial(
            AddressOf(node), _known.Nodes.FirstOrDefault(last => last.Id == node.Id) is { } last ? AddressOf(last) : null);
        lock (_lock) _directory = directory;
    }

    /// <summary>Takes what all configured names resolve to now.</summary>
    public void OnLookedUp(IReadOnlyList<Seed> seeds)
    {
        Seed[] named = [.. seeds.Where(seed => !IPAddress.TryParse(seed.Written.Host, out _))];
        lock (_lock)
        {
            var names = new Dictionary<HostPort, string>();
            foreach (var address in _known.Addresses.Where(address => IPAddress.TryParse(address.Host, out _)))
            {
                var seed = named.FirstOrDefault(seed => seed.Addresses.Contains(address))
                    ?? named.FirstOrDefault(seed => seed.Written.Host == _names.GetValueOrDefault(address));
                if (seed is not null) names[address] = seed.Written.Host;
            }

            if (!names.ToHashSet().SetEquals(_names)) Write(names);
            (_names, _listed) = (names, [.. Seed.InOrder(named)]);
        }

        _directory?.ReviewWithheld();
    }

    /// <param name="address">The address.</param>
    /// <param name="last">Where its process was last seen; null if it never was.</param>
    private bool MayDial(HostPort address, HostPort? last)
    {
        // The transport resolves a name for each connection.
        if (!IPAddress.TryParse(address.Host, out _)) return true;
        lock (_lock)
        {
            if (_listed is null) return false;
            if (_listed.Contains(address)) return true;

            // An outage of DNS must not keep apart the processes that are where they were.
            if (_names.ContainsKey(last ?? address)) return _listed.Count == 0 && !_hasMoved;

            // No name covers the process. If this one and all that have a name have moved, the whole network has.
            var isRenumbered = _hasMoved && _listed.Count > 0 && !_listed.Overlaps(_stored);
            return !isRenumbered || (address == last && !_stored.Contains(address));
        }
    }

    private static HostPort AddressOf(RaftMember node) => new(node.Host, node.Port);

    private static Dictionary<HostPort, string> Read(string file)
    {
        var names = new Dictionary<HostPort, string>();
        try
        {
            foreach (var line in File.Exists(file) ? File.ReadAllLines(file) : [])
            {
                if (line.Split(' ', 2) is [var address, var name]) names[HostPort.ParseReachable(address)] = name;
            }
        }
        catch (Exception e) when (e is FormatException or IOException or UnauthorizedAccessException)
        {
            // The remaining addresses count as those of an earlier release, which stored no names.
        }

        return names;
    }

    private void Write(Dictionary<HostPort, string> names)
    {
        // The writer of the members warns of a folder that can't be written.
        BestEffort.OnDisk(() =>
        {
            File.WriteAllLines(_file + ".new", names.Select(one => $"{one.Key} {one.Value}"));
            File.Move(_file + ".new", _file, overwrite: true);
        });
    }
}
