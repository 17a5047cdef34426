package dev.cairn.cli.txn;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.Printable;
import dev.cairn.cli.terminal.Console;
import dev.cairn.client.routing.KeyCodec;
import dev.cairn.client.txn.Rpc;
import dev.cairn.client.txn.TxnCluster;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import kvproto.kvrpcpb.BatchRollbackRequest;
import kvproto.kvrpcpb.CommitRequest;
import kvproto.kvrpcpb.GetRequest;
import kvproto.kvrpcpb.GetResponse;
import kvproto.kvrpcpb.Mutation;
import kvproto.kvrpcpb.PrewriteRequest;
import kvproto.kvrpcpb.PrewriteResponse;
import kvproto.metapb.Peer;
import org.jspecify.annotations.Nullable;

/// Prints the requests and responses between a client and the cluster, for the demo.
record NarratedCluster(TxnCluster delegate, KeyCodec codec, Console console) implements TxnCluster {
  @Override
  public OptionalLong timestamp(Duration timeout) {
    var timestamp = delegate.timestamp(timeout);
    timestamp.ifPresent(at -> console.say("    PD allocates timestamp " + at));
    return timestamp;
  }

  @Override
  public OptionalLong safePoint(Duration timeout) {
    return delegate.safePoint(timeout);
  }

  @Override
  public Optional<RegionLeader> region(Key stored, Duration timeout) {
    return delegate.region(stored, timeout);
  }

  @Override
  public <Q, R> Reply<R> send(Peer to, Rpc<Q, R> rpc, Q request, Duration timeout) {
    var reply = delegate.send(to, rpc, request, timeout);
    String description = describeRequest(request);
    if (description != null) {
      console.say(
          "    store %d: %s%s".formatted(to.getStoreId(), description, describeReply(reply)));
    }
    return reply;
  }

  private @Nullable String describeRequest(Object request) {
    return switch (request) {
      case GetRequest get -> "get " + key(get.getKey()) + " at " + get.getVersion() + ":";
      case PrewriteRequest prewrite ->
          "prewrite %s; the primary key is %s"
              .formatted(
                  keys(prewrite.getMutationsList().stream().map(Mutation::getKey).toList()),
                  key(prewrite.getPrimaryLock()));
      case CommitRequest commit ->
          "commit %s at %d".formatted(keys(commit.getKeysList()), commit.getCommitVersion());
      case BatchRollbackRequest rollback -> "roll back %s".formatted(keys(rollback.getKeysList()));
      default -> null;
    };
  }

  private static String describeReply(Reply<?> reply) {
    return switch (reply) {
      case Reply.Response<?>(GetResponse found) ->
          " " + (found.getNotFound() ? "not found" : show(found.getValue()));
      case Reply.Response<?>(PrewriteResponse locked) when locked.getErrorsCount() > 0 ->
          " - rejected";
      case Reply.Response<?> _ -> "";
      case Reply.NotSent<?> _ -> " - store unreachable";
      case Reply.NoResponse<?> _ -> " - no response";
    };
  }

  private String key(ByteString wireKey) {
    return show(codec.toUser(wireKey));
  }

  private String keys(List<ByteString> keys) {
    return keys.stream().map(this::key).collect(Collectors.joining(" and "));
  }

  private static String show(ByteString bytes) {
    return Printable.of(bytes.toByteArray());
  }

  @Override
  public void pause(Duration time) {
    delegate.pause(time);
  }

  /// Runs the tasks in order, so that the output is readable.
  @Override
  public void runInParallel(List<Runnable> tasks) {
    tasks.forEach(Runnable::run);
  }

  /// Runs the task immediately, for the same reason.
  @Override
  public void runInBackground(Runnable task) {
    task.run();
  }
}
