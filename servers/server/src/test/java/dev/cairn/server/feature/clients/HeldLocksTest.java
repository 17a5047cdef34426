package dev.cairn.server.feature.clients;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.cairn.base.testing.ManualClock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import kvproto.cairnpb.DeadlockRecord;
import kvproto.cairnpb.HeldLock;
import kvproto.kvrpcpb.CommitRequest;
import kvproto.kvrpcpb.CommitResponse;
import kvproto.kvrpcpb.Deadlock;
import kvproto.kvrpcpb.GetRequest;
import kvproto.kvrpcpb.GetResponse;
import kvproto.kvrpcpb.KeyError;
import kvproto.kvrpcpb.LockInfo;
import kvproto.kvrpcpb.Mutation;
import kvproto.kvrpcpb.PessimisticLockRequest;
import kvproto.kvrpcpb.PessimisticLockResponse;
import kvproto.kvrpcpb.TxnHeartBeatRequest;
import kvproto.kvrpcpb.TxnHeartBeatResponse;
import org.junit.jupiter.api.Test;

final class HeldLocksTest {
  private static final ByteString KEY = ByteString.copyFromUtf8("key");

  private final ManualClock clock = new ManualClock();
  private final HeldLocks locks = new HeldLocks(clock);

  private void lock(String client, long startTs, KeyError.Builder... errors) {
    var response = PessimisticLockResponse.newBuilder();
    List.of(errors).forEach(response::addErrors);
    locks.onResponse(
        client,
        PessimisticLockRequest.newBuilder()
            .setStartVersion(startTs)
            .addMutations(Mutation.newBuilder().setKey(KEY))
            .build(),
        response.build());
  }

  private static KeyError.Builder lockedBy(long startTs) {
    return KeyError.newBuilder()
        .setLocked(LockInfo.newBuilder().setKey(KEY).setLockVersion(startTs));
  }

  private List<HeldLock> heldAfter(int seconds) {
    clock.advance(Duration.ofSeconds(seconds));
    return locks.check((_, _) -> true);
  }

  @Test
  void aLockBlocksFromItsFirstWaiterToItsLatestAndComesBeforeOlderOnes() {
    lock("idle", 1);
    lock("holder", 2);
    assertThat(heldAfter(0)).isEmpty();
    lock("first", 3, lockedBy(2));
    clock.advance(Duration.ofSeconds(20));
    lock("second", 4, lockedBy(2));

    assertThat(heldAfter(1)).map(HeldLock::getClient).containsExactly("holder", "idle");
    assertThat(heldAfter(0).getFirst())
        .returns(20_000L, HeldLock::getBlockingMs)
        .returns(List.of("second"), HeldLock::getWaitingClientsList);
    assertThat(heldAfter(30)).map(HeldLock::getBlockingMs).containsOnly(0L);
  }

  private void read(long readTs, KeyError.Builder error) {
    locks.onResponse(
        "reader",
        GetRequest.newBuilder().setVersion(readTs).build(),
        GetResponse.newBuilder().setError(error).build());
  }

  @Test
  void aReadIsBlockedOnlyIfItMeetsTheLockAgain() {
    read(5, lockedBy(2));
    clock.advance(Duration.ofSeconds(2));
    read(6, lockedBy(2));
    assertThat(heldAfter(0)).map(HeldLock::getWaiters).containsExactly(0);

    read(5, lockedBy(2));
    clock.advance(Duration.ofSeconds(3));
    read(5, lockedBy(2));
    assertThat(heldAfter(0)).map(HeldLock::getBlockingMs).containsExactly(3_000L);
  }

  @Test
  void aLockFromBeforeALeaderChangeGetsItsClientFromAHeartbeat() {
    lock("waiter", 3, lockedBy(2));
    assertThat(heldAfter(1)).map(HeldLock::getClient).containsExactly("");

    locks.onResponse(
        "holder",
        TxnHeartBeatRequest.newBuilder().setStartVersion(2).setPrimaryLock(KEY).build(),
        TxnHeartBeatResponse.newBuilder().setLockTtl(1).build());
    assertThat(heldAfter(0)).map(HeldLock::getClient).containsExactly("holder");
  }

  @Test
  void aLockIsForgottenAtItsCommitOrOnceItIsGone() {
    lock("committed", 1);
    lock("expired", 2);
    locks.onResponse(
        "committed",
        CommitRequest.newBuilder().setStartVersion(1).build(),
        CommitResponse.getDefaultInstance());
    assertThat(heldAfter(1)).map(HeldLock::getClient).containsExactly("expired");

    assertThat(locks.check((_, _) -> false)).isEmpty();
    assertThat(heldAfter(1)).isEmpty();
  }

  @Test
  void theNumberOfTransactionsIsBounded() {
    for (int i = 1; i <= 100_000; i++) {
      lock("client" + i, i);
    }
    clock.advance(Duration.ofSeconds(1));
    var checked = new AtomicInteger();

    assertThat(locks.check((_, _) -> checked.incrementAndGet() > 0)).hasSize(20);
    assertThat(checked).hasValue(HeldLocks.HOLDERS_MAX);
  }

  @Test
  void aDeadlockNamesBothClients() {
    lock("holder", 1);
    var deadlock = Deadlock.newBuilder().setLockTs(1).setLockKey(KEY);
    lock("victim", 2, KeyError.newBuilder().setDeadlock(deadlock));

    assertThat(locks.deadlocks())
        .singleElement()
        .returns("victim", DeadlockRecord::getClient)
        .returns("holder", DeadlockRecord::getHolderClient)
        .returns(KEY, DeadlockRecord::getKey);
  }
}
