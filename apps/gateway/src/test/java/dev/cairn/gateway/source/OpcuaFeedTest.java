package dev.cairn.gateway.source;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class OpcuaFeedTest {
  @Test
  void sequenceNumbersWrapAroundToOne() {
    long last = 0xFFFF_FFFFL;
    assertThat(OpcuaFeed.after(last - 1)).isEqualTo(last);
    assertThat(OpcuaFeed.after(last)).isOne();
    assertThat(OpcuaFeed.distance(last, 2)).isEqualTo(2);
    assertThat(OpcuaFeed.distance(2, last)).isEqualTo(-2);
  }
}
