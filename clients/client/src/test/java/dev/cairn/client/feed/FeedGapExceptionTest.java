package dev.cairn.client.feed;

import static org.assertj.core.api.Assertions.assertThat;

import kvproto.cdcpb.Compatibility;
import org.junit.jupiter.api.Test;

final class FeedGapExceptionTest {
  @Test
  void aGapIsKnownByItsField() {
    var typed =
        Compatibility.newBuilder().setRequiredVersion("other words").setCairnGap("imported");

    assertThat(FeedGapException.rejection(typed.build()))
        .hasMessage("cannot watch: imported; start again with a snapshot")
        .cause()
        .isInstanceOf(FeedGapException.class)
        .hasMessage("cannot watch: imported");
  }

  @Test
  void anotherRefusalIsNoGap() {
    var refusal = Compatibility.newBuilder().setRequiredVersion("too old").build();
    assertThat(FeedGapException.rejection(refusal))
        .hasMessage("cannot watch: too old")
        .hasNoCause();
  }
}
