package dev.cairn.server.txn;

import dev.cairn.server.operation.Answer;
import dev.cairn.server.operation.Operation;
import java.util.function.BiFunction;
import java.util.function.Function;
import kvproto.errorpb.Error;
import kvproto.kvrpcpb.Context;

/// Retries a stale read as a leader read if its timestamp is above the safe ts. TiKV does the same,
/// and clients do not expect DataIsNotReady from a leader. If the retry fails too, the first error
/// is returned.
///
/// @param read the wrapped handler
/// @param in copies a request with another context
/// @param refusal returns a response's Region error, or the default instance if it has none
record PastAtLeader<Q, R>(
    Operation<Q, R> read, BiFunction<Q, Context, Q> in, Function<R, Error> refusal)
    implements Operation<Q, R> {
  @Override
  public String name() {
    return read.name();
  }

  @Override
  public Context context(Q request) {
    return read.context(request);
  }

  @Override
  public void run(Q request, Answer<R> answer) {
    var context = read.context(request);
    if (!context.getStaleRead()) {
      read.run(request, answer);
      return;
    }
    var atLeader = context.toBuilder().setStaleRead(false).setReplicaRead(false).build();
    read.run(
        request,
        past -> {
          if (refusal.apply(past).hasDataIsNotReady()) {
            read.run(
                in.apply(request, atLeader),
                now ->
                    answer.send(
                        refusal.apply(now).equals(Error.getDefaultInstance()) ? now : past));
          } else {
            answer.send(past);
          }
        });
  }
}
