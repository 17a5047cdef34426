package dev.cairn.backup.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Futures;
import kvproto.logbackuppb.FlushNowResponse;
import kvproto.logbackuppb.FlushResult;
import kvproto.metapb.Store;
import org.junit.jupiter.api.Test;

final class StoreFlushCallTest {
  private static boolean isIdle(String error, boolean idle) {
    var result = FlushResult.newBuilder().setErrorMessage(error).setCairnIdle(idle);
    var response = FlushNowResponse.newBuilder().addResults(result).build();
    return new StoreFlushCall(Store.getDefaultInstance(), Futures.immediateFuture(response))
        .isIdle();
  }

  @Test
  void anIdleStoreIsKnownByItsField() {
    assertThat(isIdle("other words", true)).isTrue();

    assertThat(isIdle("task is flushing", false)).isFalse();
  }
}
