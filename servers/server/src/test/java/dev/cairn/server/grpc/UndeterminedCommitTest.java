package dev.cairn.server.grpc;

import static dev.cairn.server.grpc.GrpcTestServer.context;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.engine.replicated.RegionError;
import io.grpc.StatusRuntimeException;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A commit that may still take effect fails as an RPC, because clients take a Region error for a
/// request that had no effect.
final class UndeterminedCommitTest {
  @AutoClose("closeAndCheck")
  private final GrpcTestServer store = new GrpcTestServer();

  private final TxnRequestSender txn = new TxnRequestSender(store.client(), context());

  @BeforeEach
  void loseQuorum() {
    store.kv.refuseWith(new RegionError.Undetermined("quorum lost"));
  }

  private static void assertUndetermined(ThrowingCallable call) {
    assertThatThrownBy(call)
        .isInstanceOf(StatusRuntimeException.class)
        .hasMessageContainingAll("UNAVAILABLE", "undetermined");
  }

  @Test
  void everyRequestThatCanCommitFailsAsAnRpc() {
    assertUndetermined(() -> txn.commit(10, 11, "c"));
    assertUndetermined(() -> txn.commitInOnePhase(20, "1", "c"));
    var async = txn.prewriteRequest(30, "1", "c").setUseAsyncCommit(true).build();
    assertUndetermined(() -> store.client().kvPrewrite(async));
    store.awaitMemoryReleased();
  }

  @Test
  void aTwoPhasePrewriteGetsARegionError() {
    assertThat(txn.prewrite(10, "1", "c").getRegionError().hasUndeterminedResult()).isTrue();
  }

  @Test
  void retriesStayUndeterminedWhileNoLeaderIsKnown() {
    assertUndetermined(() -> txn.commitInOnePhase(10, "1", "c"));
    store.kv.refuseWith(new RegionError.NotLeader(2, null));
    assertUndetermined(() -> txn.commitInOnePhase(10, "1", "c"));
    assertThat(txn.commitInOnePhase(20, "1", "c").getRegionError().hasNotLeader()).isTrue();

    store.kv.refuseWith(new RegionError.NotLeader(2, ScriptedKv.LEADER));
    assertThat(txn.commitInOnePhase(10, "1", "c").getRegionError().hasNotLeader()).isTrue();
    store.kv.refuseWith(null);
    assertThat(txn.commitInOnePhase(10, "1", "c").getOnePcCommitTs()).isEqualTo(11);
  }
}
