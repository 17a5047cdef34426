package dev.cairn.tools.bench;

import static org.assertj.core.api.Assertions.assertThat;

import kvproto.errorpb.Error;
import kvproto.errorpb.NotLeader;
import kvproto.errorpb.RaftEntryTooLarge;
import kvproto.errorpb.ServerIsBusy;
import org.junit.jupiter.api.Test;

final class RegionErrorHandlerTest {
  @Test
  void aRefusalIsNamedByItsCauseAndOtherErrorsByTheirKind() {
    var error = Error.newBuilder().setMessage("write fence");
    var refusal = error.clone().setRaftEntryTooLarge(RaftEntryTooLarge.getDefaultInstance());
    var moved = error.clone().setNotLeader(NotLeader.getDefaultInstance());

    assertThat(RegionErrorHandler.errorName(refusal.build(), "")).isEqualTo("refused: write fence");
    assertThat(RegionErrorHandler.errorName(moved.build(), "")).isEqualTo("not_leader");
  }

  @Test
  void aBusyStoreIsNamedWithItsReasonButWithoutNumbers() {
    var busy = ServerIsBusy.newBuilder().setReason("4096 bytes wait to be written");

    assertThat(RegionErrorHandler.errorName(Error.newBuilder().setServerIsBusy(busy).build(), ""))
        .isEqualTo("server_is_busy: N bytes wait to be written");
  }
}
