package dev.cairn.server.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.base.config.ByteSize;
import dev.cairn.base.env.SystemMemory;
import dev.cairn.base.error.CairnException;
import org.junit.jupiter.api.Test;

final class MemoryPlanTest {
  private static final long MIB = 1 << 20;
  private static final long GIB = 1 << 30;

  private static MemoryPlan plan(long limit, long machine, long heap, long direct) {
    return MemoryPlan.of(ByteSize.ofBytes(limit), new SystemMemory(machine, heap, direct));
  }

  @Test
  void allPartsTogetherStayWithinTheLimit() {
    var plan = plan(GIB, 64 * GIB, 384 * MIB, 128 * MIB);
    assertThat(plan.limit()).isEqualTo(GIB);
    assertThat(plan.heap() + plan.direct() + plan.data()).isLessThan(GIB - 100 * MIB);
    assertThat(plan.blockCache()).isLessThan(plan.data()).isGreaterThan(200 * MIB);
    assertThat(plan.requests() + plan.raftEntries() + plan.backlog())
        .isLessThan(plan.heap() * 3 / 4);
    assertThat(plan.locks() + plan.newestRecords()).isLessThan(plan.heap() / 4);
    assertThat(plan.answers()).isLessThan(plan.direct());
    assertThat(plan.messageMax()).isLessThan(plan.direct() / 2);
  }

  @Test
  void theDefaultLimitIsThreeQuartersOfTheMachineAndTheCacheNearlyHalf() {
    var plan = plan(0, 64 * GIB, 8 * GIB, 2 * GIB);
    assertThat(plan.limit()).isBetween(48 * GIB - GIB, 48 * GIB);
    assertThat(plan.blockCache()).isBetween(64 * GIB * 43 / 100, 64 * GIB * 45 / 100);
    assertThat(plan.messageMax()).isEqualTo(256 * MIB);
  }

  @Test
  void jvmLimitsThatLeaveNothingForDataAreRejected() {
    assertThatThrownBy(() -> plan(GIB, 64 * GIB, 768 * MIB, 128 * MIB))
        .isInstanceOf(CairnException.class)
        .hasMessageContaining("memory-usage-limit is 1024 MiB")
        .hasMessageContaining("768 MiB of heap")
        .hasMessageContaining("-Xmx");
  }

  @Test
  void storesOfOneProcessShareThePlan() {
    var share = plan(3 * GIB, 64 * GIB, 900 * MIB, 300 * MIB).share(3);
    assertThat(share.limit()).isEqualTo(GIB);
    assertThat(share.heap()).isEqualTo(300 * MIB);
    assertThat(share.direct()).isEqualTo(100 * MIB);
  }

  @Test
  void theRealSystemMemoryIsUsable() {
    var memory = SystemMemory.read();
    assertThat(memory.heapBytesMax()).isPositive();
    assertThat(memory.directBytesMax()).isPositive();
    assertThat(memory.totalBytes()).isPositive();
  }
}
