package dev.cairn.it.clients;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.it.cluster.GrpcProxy;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import kvproto.kvrpcpb.BatchRollbackRequest;
import kvproto.kvrpcpb.CommitRequest;
import kvproto.kvrpcpb.FlushRequest;
import kvproto.kvrpcpb.Mutation;
import kvproto.kvrpcpb.PessimisticLockRequest;
import kvproto.kvrpcpb.PessimisticRollbackRequest;
import kvproto.kvrpcpb.PrewriteRequest;
import kvproto.kvrpcpb.ResolveLockRequest;
import kvproto.kvrpcpb.TxnHeartBeatRequest;
import kvproto.tikvpb.BatchCommandsRequest;
import kvproto.tikvpb.BatchCommandsResponse;
import org.jspecify.annotations.Nullable;

/// Lets only the [served][AbandonedCommit#served] requests of each case reach the store, which then
/// sees what it would if the writer had died. Thread-safe.
final class CommitFilter {
  private static final Map<String, Message> UNARY_REQUESTS =
      Map.of(
          "KvPessimisticLock", PessimisticLockRequest.getDefaultInstance(),
          "KvPrewrite", PrewriteRequest.getDefaultInstance(),
          "KvFlush", FlushRequest.getDefaultInstance(),
          "KvCommit", CommitRequest.getDefaultInstance(),
          "KvResolveLock", ResolveLockRequest.getDefaultInstance(),
          "KvTxnHeartBeat", TxnHeartBeatRequest.getDefaultInstance(),
          "KvBatchRollback", BatchRollbackRequest.getDefaultInstance(),
          "KVPessimisticRollback", PessimisticRollbackRequest.getDefaultInstance());
  private static final Optional<Runnable> PASS = Optional.of(() -> {});

  private final Map<ByteString, Progress> byPrimary = new HashMap<>();
  private final Map<Long, Progress> byStartTs = new HashMap<>();
  private final ByteString prefix;
  private long expiryMillis;

  private static final class Progress {
    final AbandonedCommit commit;
    final ByteString primary;
    final Set<Step> answered = EnumSet.noneOf(Step.class);
    boolean isBlocked;
    boolean hasWrongProtocol;

    Progress(AbandonedCommit commit, ByteString primary) {
      this.commit = commit;
      this.primary = primary;
    }
  }

  /// @param prefix begins the keys in requests
  CommitFilter(List<AbandonedCommit> cases, ByteString prefix) {
    this.prefix = prefix;
    cases.forEach(it -> byPrimary.put(primaryOf(it), new Progress(it, primaryOf(it))));
  }

  private ByteString primaryOf(AbandonedCommit commit) {
    return prefix.concat(ByteString.copyFromUtf8(commit.keys().getFirst()));
  }

  /// Whether the store has answered the case's requests, and its writer can get no further.
  synchronized boolean hasReachedItsEnd(AbandonedCommit commit) {
    var progress = byPrimary.get(primaryOf(commit));
    if (progress.hasWrongProtocol) {
      throw new AssertionError("the client chose another protocol: " + commit);
    }
    return progress.answered.equals(commit.served())
        && (progress.isBlocked || commit.isCommitted());
  }

  /// When the last lock expires, by PD's clock.
  synchronized long expiryMillis() {
    return expiryMillis;
  }

  /// The filter for one call of a method.
  GrpcProxy.Filter forMethod(String fullName) {
    var method = fullName.substring(fullName.indexOf('/') + 1);
    return method.equals("BatchCommands") ? new Batches() : new Unary(UNARY_REQUESTS.get(method));
  }

  /// Empty if the request is to be dropped; otherwise what to do when it is answered.
  private synchronized Optional<Runnable> admit(Object request) {
    return switch (request) {
      case PessimisticLockRequest lock -> {
        var txn = register(lock.getPrimaryLock(), lock.getStartVersion(), lock.getLockTtl());
        boolean isPrimary = hasPrimary(txn, lock.getMutationsList());
        yield admit(txn, isPrimary ? Step.LOCK_PRIMARY : Step.LOCK_SECONDARY);
      }
      case PrewriteRequest write -> {
        var txn = register(write.getPrimaryLock(), write.getStartVersion(), write.getLockTtl());
        var kind = txn.commit.kind();
        txn.hasWrongProtocol |=
            write.getTryOnePc() != kind.isOnePhase() || write.getUseAsyncCommit() != kind.isAsync();
        yield admitPrewrite(txn, write.getMutationsList());
      }
      case FlushRequest flush ->
          admitPrewrite(
              register(flush.getPrimaryKey(), flush.getStartTs(), flush.getLockTtl()),
              flush.getMutationsList());
      case CommitRequest commit -> {
        var txn = byStartTs.get(commit.getStartVersion());
        boolean isPrimary = commit.getKeysList().contains(txn.primary);
        yield admit(txn, isPrimary ? Step.COMMIT_PRIMARY : Step.COMMIT_SECONDARY);
      }
      // The store itself may resolve an expired async commit.
      case ResolveLockRequest resolve -> {
        var txn = byStartTs.get(resolve.getStartVersion());
        yield txn == null || txn.commit.kind().isAsync() ? PASS : Optional.empty();
      }
      case TxnHeartBeatRequest _, BatchRollbackRequest _, PessimisticRollbackRequest _ ->
          Optional.empty();
      default -> PASS;
    };
  }

  private Progress register(ByteString primary, long startTs, long ttlMillis) {
    var txn = byPrimary.get(primary);
    byStartTs.put(startTs, txn);
    expiryMillis = Math.max(expiryMillis, Timestamps.physicalMillis(startTs) + ttlMillis);
    return txn;
  }

  private static boolean hasPrimary(Progress txn, List<Mutation> mutations) {
    return mutations.stream().anyMatch(mutation -> mutation.getKey().equals(txn.primary));
  }

  private Optional<Runnable> admitPrewrite(Progress txn, List<Mutation> mutations) {
    return admit(txn, hasPrimary(txn, mutations) ? Step.PREWRITE_PRIMARY : Step.PREWRITE_SECONDARY);
  }

  private Optional<Runnable> admit(Progress txn, Step step) {
    if (!txn.commit.served().contains(step)) {
      txn.isBlocked = true;
      return Optional.empty();
    }
    return Optional.of(() -> {
      synchronized (this) {
        txn.answered.add(step);
      }
    });
  }

  /// The one field of a command or response in BatchCommands.
  private static Object contentOf(Message envelope) {
    return envelope.getAllFields().values().iterator().next();
  }

  private final class Unary implements GrpcProxy.Filter {
    private final @Nullable Message prototype;
    private volatile Optional<Runnable> onResponse = PASS;

    Unary(@Nullable Message prototype) {
      this.prototype = prototype;
    }

    @Override
    public Optional<ByteString> onRequest(ByteString request)
        throws InvalidProtocolBufferException {
      if (prototype != null) {
        onResponse = admit(prototype.getParserForType().parseFrom(request));
      }
      return onResponse.map(_ -> request);
    }

    @Override
    public void onResponse(ByteString response) throws InvalidProtocolBufferException {
      if (prototype != null && !hasRegionError(response)) {
        onResponse.ifPresent(Runnable::run);
      }
    }
  }

  private final class Batches implements GrpcProxy.Filter {
    private final Map<Long, Runnable> onResponse = new ConcurrentHashMap<>();

    @Override
    public Optional<ByteString> onRequest(ByteString request)
        throws InvalidProtocolBufferException {
      var batch = BatchCommandsRequest.parseFrom(request);
      var passed = batch.toBuilder().clearRequests().clearRequestIds();
      for (int i = 0; i < batch.getRequestsCount(); i++) {
        var action = admit(contentOf(batch.getRequests(i)));
        if (action.isPresent()) {
          onResponse.put(batch.getRequestIds(i), action.get());
          passed.addRequests(batch.getRequests(i)).addRequestIds(batch.getRequestIds(i));
        }
      }
      return passed.getRequestsCount() == 0
          ? Optional.empty()
          : Optional.of(passed.build().toByteString());
    }

    @Override
    public void onResponse(ByteString response) throws InvalidProtocolBufferException {
      var batch = BatchCommandsResponse.parseFrom(response);
      for (int i = 0; i < batch.getResponsesCount(); i++) {
        var action = onResponse.remove(batch.getRequestIds(i));
        if (!hasRegionError(((Message) contentOf(batch.getResponses(i))).toByteString())) {
          action.run();
        }
      }
    }
  }

  /// The responses to all steps have their Region error in field 1.
  private static boolean hasRegionError(ByteString response) throws InvalidProtocolBufferException {
    return UnknownFieldSet.parseFrom(response).hasField(1);
  }
}
