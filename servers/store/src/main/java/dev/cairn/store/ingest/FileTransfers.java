package dev.cairn.store.ingest;

import dev.cairn.base.env.Loops;
import dev.cairn.multiraft.transport.GroupMessage;
import dev.cairn.multiraft.transport.MessageEpoch;
import dev.cairn.multiraft.transport.OutgoingSnapshot;
import dev.cairn.multiraft.transport.PeerRef;
import dev.cairn.multiraft.transport.Transport;
import dev.cairn.store.command.IngestCommand;
import dev.cairn.store.command.LogEntryCodec;
import dev.cairn.store.message.IngestMessage;
import dev.cairn.store.peer.PeerServices;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Moves the files of ingests between stores. Thread-safe; only [#receive] blocks.
public final class FileTransfers {
  private static final Logger log = LoggerFactory.getLogger(FileTransfers.class);
  private static final byte[] NO_HEADER = {};

  /// Concurrent transfers to one store. A follower asks again for what it does not get.
  private static final int SENDS_PER_STORE_MAX = 12;

  private final PeerServices services;
  private final IngestFiles files;
  private final Loops.Pool pool;
  private final Set<Send> sending = new HashSet<>();

  private record Send(long store, long id) {}

  FileTransfers(PeerServices services, IngestFiles files, Loops.Pool pool) {
    this.services = services;
    this.files = files;
    this.pool = pool;
  }

  /// Sends files to a store. `done` receives whether they are durable there.
  void send(long region, IngestCommand command, long store, Consumer<Boolean> done) {
    var send = new Send(store, command.id());
    var directory = files.use(region, command);
    if (directory != null && tryBegin(send)) {
      stream(send, region, command, directory, done);
    } else {
      done.accept(false);
    }
  }

  private void stream(
      Send send, long region, IngestCommand command, Path directory, Consumer<Boolean> done) {
    var from = new PeerRef(0, services.store(), false);
    var to = new PeerRef(0, send.store(), false);
    services
        .transport()
        .sendFiles(
            new GroupMessage.EntryFiles(
                region, from, to, MessageEpoch.ZERO, 0, LogEntryCodec.ingest(command)),
            new OutgoingSnapshot(directory, command.files().size(), NO_HEADER),
            result -> {
              end(send);
              done.accept(result == Transport.SnapshotResult.DELIVERED);
            });
  }

  /// Answers a follower that lacks the files of an entry.
  public void onRequest(GroupMessage.EntryFiles request) {
    var command = LogEntryCodec.ingestOf(request.entry());
    if (command != null) {
      var send = new Send(request.from().store(), command.id());
      if (tryBegin(send) && !pool.tryExecute(() -> resend(send, request, command))) {
        end(send);
      }
    }
  }

  private void resend(Send send, GroupMessage.EntryFiles request, IngestCommand command) {
    var directory = files.use(request.group(), command);
    if (directory != null && isIntact(command, directory)) {
      stream(send, request.group(), command, directory, _ -> {});
    } else {
      end(send);
      services.multiRaft().trySend(request.group(), new IngestMessage.FilesLost(request.index()));
    }
  }

  private boolean isIntact(IngestCommand command, Path directory) {
    try {
      files.verify(command, directory);
      return true;
    } catch (IOException e) {
      log.atWarn()
          .addKeyValue("reason", e)
          .log("a file of an ingest is damaged; the follower gets a snapshot; check the disk");
      return false;
    }
  }

  /// Verifies and stores files that have arrived.
  public void receive(GroupMessage.EntryFiles message, Path directory) throws IOException {
    var command = LogEntryCodec.ingestOf(message.entry());
    if (command == null) {
      throw new IOException("the files belong to an entry that is no ingest");
    }
    files.verify(command, directory);
    files.add(message.group(), command, directory);
    services.multiRaft().trySend(message.group(), new IngestMessage.FilesArrived());
  }

  private synchronized boolean tryBegin(Send send) {
    return sending.stream().filter(other -> other.store() == send.store()).count()
            < SENDS_PER_STORE_MAX
        && sending.add(send);
  }

  private synchronized void end(Send send) {
    sending.remove(send);
  }
}
