package dev.cairn.tools.bench;

import static org.assertj.core.api.Assertions.assertThat;

import kvproto.errorpb.Error;
import kvproto.errorpb.NotLeader;
import kvproto.errorpb.RaftEntryTooLarge;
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
}
