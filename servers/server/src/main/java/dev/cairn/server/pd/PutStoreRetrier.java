package dev.cairn.server.pd;

import dev.cairn.base.env.Env;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.rpc.channel.Deadline;
import dev.cairn.rpc.placement.PdClient;
import dev.cairn.rpc.placement.PdRefusedException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import kvproto.metapb.Store;
import kvproto.pdpb.ErrorType;
import kvproto.pdpb.PutStoreResponse;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends PutStore to PD, retrying while PD reports a duplicate or does not know the cluster's raw
/// format yet.
///
/// A store that lost its disk returns with a new id at its old address. PD keeps the address for
/// the old store until that has been silent for 20 seconds, so the new store must retry. So must a
/// store that moved to another address. A store started on a copy of another's data is rejected as
/// long as the original runs.
final class PutStoreRetrier {
  private static final Logger log = LoggerFactory.getLogger(PutStoreRetrier.class);

  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  private final Env env;
  private final PdClient pd;

  PutStoreRetrier(Env env, PdClient pd) {
    this.env = env;
    this.pd = pd;
  }

  /// Returns once PD has registered `store`. Throws PD's error otherwise.
  PutStoreResponse putStore(Store store) {
    var deadline = Deadline.in(TIMEOUT, env.clock());
    boolean logged = false;
    while (true) {
      try {
        return PdClient.await(pd.putStore(store));
      } catch (PdRefusedException refused) {
        if (refused.type() == ErrorType.INVALID_VALUE) {
          throw new CairnException(ErrorCode.CONFIG_INVALID, refused.reason(), refused);
        }
        boolean isDuplicate = refused.type() == ErrorType.DUPLICATED_ENTRY;
        if (!(isDuplicate || refused.type() == ErrorType.ENTRY_NOT_FOUND) || deadline.expired()) {
          throw refused;
        }
        if (!logged) {
          log.atInfo()
              .addKeyValue("store", store.getId())
              .addKeyValue("reason", refused.getMessage())
              .log(
                  "PD rejected this store {}; retrying for up to a minute",
                  isDuplicate ? "as a duplicate" : "for now");
          logged = true;
        }
      }
      pause();
    }
  }

  private void pause() {
    var elapsed = new CompletableFuture<Void>();
    try (var loop = env.loops().open("announce", elapsed::completeExceptionally)) {
      loop.schedule(RETRY_DELAY, () -> elapsed.complete(null));
      PdClient.await(elapsed);
    }
  }
}
