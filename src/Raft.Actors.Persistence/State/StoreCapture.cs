using System.Buffers;
using Raft.Actors.Persistence.Protocol;
using Raft.Actors.Persistence.Storage;
using Raft.Actors.StateMachines;

namespace Raft.Actors.Persistence.State;

/// <summary>Writes the tables as they were at one moment, row by row from the file.</summary>
internal sealed class StoreCapture : IStateCapture
{
    private readonly Tables _tables;
    private Header? _header;
    private int _table;
    private long _after;

    public StoreCapture(Tables tables, Header header)
    {
        (_tables, _header) = (tables, header);
        foreach (var table in tables.All) table.BeginCapture();
    }

    public bool WriteNext(IBufferWriter<byte> snapshot, int bytes)
    {
        if (_header is not null) SnapshotRecords.Write(snapshot, new Record { Header = _header });
        _header = null;
        for (; _table < _tables.All.Length; (_table, _after) = (_table + 1, 0))
        {
            foreach (var row in _tables.All[_table].Captured(_after))
            {
                if (bytes <= 0) return true;
                SnapshotRecords.Write(snapshot, new Record { Table = _table, Row = row });
                (_after, bytes) = (row.Id, bytes - row.CalculateSize());
            }
        }

        return false;
    }

    public void Dispose()
    {
        foreach (var table in _tables.All) table.EndCapture();
    }
}
