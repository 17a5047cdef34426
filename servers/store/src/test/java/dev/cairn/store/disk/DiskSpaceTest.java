package dev.cairn.store.disk;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class DiskSpaceTest {
  @Test
  void theSmallerOfCapacityAndDiskApplies() {
    var disk = new DiskSpace(60, 100);
    assertThat(disk.limitedTo(0, 10)).isEqualTo(disk);
    assertThat(disk.limitedTo(500, 10)).isEqualTo(disk);
    assertThat(disk.limitedTo(50, 10)).isEqualTo(new DiskSpace(40, 50));
    assertThat(disk.limitedTo(90, 10)).isEqualTo(new DiskSpace(60, 90));
    assertThat(disk.limitedTo(50, 70)).isEqualTo(new DiskSpace(0, 50));
  }
}
