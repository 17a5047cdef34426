package dev.cairn.server.feature.clients;

import dev.cairn.base.env.Loop;
import dev.cairn.net.access.BlockFile;
import dev.cairn.rpc.placement.ClientBlocks;
import dev.cairn.rpc.placement.PdCall;
import dev.cairn.rpc.placement.PdClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import kvproto.keyspacepb.GetAllKeyspacesRequest;
import kvproto.keyspacepb.GetAllKeyspacesResponse;
import kvproto.keyspacepb.KeyspaceGrpc;
import kvproto.keyspacepb.KeyspaceState;

/// Keeps a store's [Blocks] equal to PD's. While PD cannot be reached the last ones stay in force,
/// also after a restart. Thread-safe.
final class BlockFollower {
  private final BlockFile file;
  private final Runnable onChange;
  private final AtomicLong reads = new AtomicLong();
  private volatile Blocks current;

  /// Used only on the loop.
  private Blocks saved;

  /// The number of the read that `current` is from. Used only on the loop.
  private long applied;

  /// `onChange` runs after [#current] has changed.
  BlockFollower(BlockFile file, Runnable onChange) {
    this.file = file;
    this.onChange = onChange;
    var contents = file.read();
    this.saved = new Blocks(contents.clients(), contents.keyspaces());
    this.current = saved;
  }

  Blocks current() {
    return current;
  }

  /// Asks PD. Completes when its answer, or a later one, is in force and saved.
  ///
  /// @param loop the same for all calls; may block
  CompletableFuture<?> refresh(PdClient pd, Loop loop) {
    long number = reads.incrementAndGet();
    return new ClientBlocks(pd)
        .list()
        .thenCombine(keyspaces(pd), Blocks::new)
        .thenAcceptAsync(found -> apply(number, found), loop::execute);
  }

  /// PD of the previous release lists the enabled keyspaces too.
  private static CompletableFuture<Map<Integer, String>> keyspaces(PdClient pd) {
    var request = GetAllKeyspacesRequest.newBuilder().setCairnOmitEnabled(true).build();
    return pd.call(
            new PdCall<>(
                KeyspaceGrpc.getGetAllKeyspacesMethod(),
                header -> request.toBuilder().setHeader(header).build(),
                GetAllKeyspacesResponse::getHeader))
        .thenApply(response -> {
          var states = new HashMap<Integer, String>();
          for (var keyspace : response.getKeyspacesList()) {
            if (keyspace.getState() != KeyspaceState.ENABLED) {
              var state = keyspace.getState().name().toLowerCase(Locale.ROOT);
              states.put(keyspace.getId(), "'%s' is %s".formatted(keyspace.getName(), state));
            }
          }
          return states;
        });
  }

  private void apply(long number, Blocks found) {
    if (number > applied) {
      applied = number;
      if (!found.equals(current)) {
        current = found;
        onChange.run();
      }
    }
    if (!saved.equals(current)) {
      try {
        file.write(new BlockFile.Contents(current.clients(), current.keyspaces()));
        saved = current;
      } catch (IOException e) {
        throw new UncheckedIOException("cannot save " + file.file().path(), e);
      }
    }
  }
}
