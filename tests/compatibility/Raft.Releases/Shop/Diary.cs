using Akka.Actor;
using Akka.Persistence;

namespace Raft.Releases.Shop;

/// <summary>An actor of Akka.Persistence, with a snapshot after its first event.</summary>
internal sealed class Diary : ReceivePersistentActor
{
    private string _text = "";

    public Diary()
    {
        Recover<SnapshotOffer>(offer => _text = (string)offer.Snapshot);
        Recover<string>(entry => _text += entry);
        Command<string>(entry => entry == "", _ => Sender.Tell(_text));
        Command<string>(entry => Persist(entry, _ =>
        {
            _text += entry;
            if (LastSequenceNr == 1) SaveSnapshot(_text);
            Sender.Tell(_text);
        }));
    }

    public override string PersistenceId => "diary";
}
