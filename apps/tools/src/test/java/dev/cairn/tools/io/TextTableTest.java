package dev.cairn.tools.io;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class TextTableTest {
  @Test
  void columnsAreAsWideAsTheirWidestCell() {
    assertThat(new TextTable("ID", "STATE").row(1, "Up").row(1000, "Offline").lines())
        .containsExactly("ID    STATE", "1     Up", "1000  Offline");
  }
}
