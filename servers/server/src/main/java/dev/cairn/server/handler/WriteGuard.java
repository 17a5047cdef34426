package dev.cairn.server.handler;

import com.google.protobuf.Message;
import dev.cairn.engine.replicated.RegionError;
import java.util.function.Consumer;
import kvproto.kvrpcpb.Context;
import org.jspecify.annotations.Nullable;

/// Decides whether a request may start a change of user data. Thread-safe; never blocks.
public interface WriteGuard {
  /// Admits every write.
  WriteGuard OPEN =
      new WriteGuard() {
        @Override
        public Verdict admit(Context context, WrittenKeys keys) {
          return new Admitted(() -> {});
        }

        @Override
        public <Q extends Message, R extends Message> Rpc.Bound<Q, R> protect(Rpc.Bound<Q, R> row) {
          return row;
        }
      };

  /// What becomes of a write.
  sealed interface Verdict {}

  /// @param release must be run when the write has its outcome; further runs have no effect
  record Admitted(Runnable release) implements Verdict {
    /// Runs `write`, and releases when it has responded or thrown.
    public <R> void run(ResponseCallback<R> callback, Consumer<ResponseCallback<R>> write) {
      try {
        write.accept(
            ResponseCallback.cancellable(
                callback::isCancelled,
                response -> {
                  release.run();
                  callback.send(response);
                }));
      } catch (RuntimeException bug) {
        release.run();
        throw bug;
      }
    }
  }

  /// The write must not be made, and repeating it does not help.
  record Refused(String reason) implements Verdict {}

  /// The store cannot tell yet. The client retries after this error.
  record NotReady(RegionError error) implements Verdict {}

  /// For the writes of services and functions.
  Verdict admit(Context context, WrittenKeys keys);

  /// Another cluster has the keys after `lastTs`.
  ///
  /// @param reason the error for a later read
  record CutOver(long lastTs, String reason) {}

  /// Null unless some of the keys were cut over.
  default @Nullable CutOver findCutOver(WrittenKeys keys) {
    return null;
  }

  /// The row with a handler that first calls [#admit], if its requests start changes, and that
  /// refuses reads after a [CutOver].
  <Q extends Message, R extends Message> Rpc.Bound<Q, R> protect(Rpc.Bound<Q, R> row);
}
