package dev.cairn.store.ingest;

import dev.cairn.base.bytes.Key;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Engine;
import dev.cairn.engine.SstReader;
import dev.cairn.engine.replicated.Mutation;
import dev.cairn.multiraft.transport.ReceivedSnapshot;
import dev.cairn.store.command.IngestCommand;
import dev.cairn.store.message.ApplyObserver;
import dev.cairn.store.region.DataKeys;
import dev.cairn.store.region.DataReads;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;

/// Passes the pairs of the ingest at `index` to the Region's observers, as writes of bounded size.
/// A long value and its write record have the same key, and go into the same write.
record IngestedChanges(Engine engine, long index, List<ApplyObserver> observers) {
  private static final int WRITE_BYTES = 256 << 10;

  /// The next pair of a file.
  private record Head(Key key, ColumnFamily family, SstReader reader) {}

  void publish(IngestCommand command, Path directory) {
    if (observers.isEmpty()) {
      return;
    }
    var readers = new ArrayList<SstReader>();
    try {
      var heads = new PriorityQueue<>(Comparator.comparing(Head::key));
      for (var file : command.files()) {
        readers.add(engine.sstReader(ReceivedSnapshot.fileIn(directory, readers.size())));
        advance(file.family(), readers.getLast(), heads);
      }
      var reads = new DataReads(engine);
      while (!heads.isEmpty()) {
        var writes = List.of(nextWrite(heads));
        observers.stream()
            .filter(ApplyObserver::isActive)
            .forEach(observer -> observer.onEntry(index, writes, reads));
      }
    } finally {
      readers.forEach(SstReader::close);
    }
  }

  private static List<Mutation> nextWrite(Queue<Head> heads) {
    var write = new ArrayList<Mutation>();
    long bytes = 0;
    Head head;
    do {
      head = heads.remove();
      byte[] value = head.reader().value();
      write.add(new Mutation.Put(head.family(), head.key().bytes(), value));
      bytes += (long) head.key().length() + value.length;
      advance(head.family(), head.reader(), heads);
    } while (!heads.isEmpty() && (bytes < WRITE_BYTES || heads.element().key().equals(head.key())));
    return write;
  }

  private static void advance(ColumnFamily family, SstReader reader, Queue<Head> heads) {
    if (reader.next()) {
      heads.add(new Head(Key.of(DataKeys.decode(reader.key())), family, reader));
    }
  }
}
