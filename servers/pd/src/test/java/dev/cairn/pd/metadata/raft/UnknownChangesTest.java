package dev.cairn.pd.metadata.raft;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.base.env.SystemEnv;
import dev.cairn.engine.memory.MemoryEngine;
import dev.cairn.engine.memory.MemoryOptions;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

final class UnknownChangesTest {
  @Test
  void aMetadataChangeOfAnUnknownKindNamesTheCause() {
    try (var engine =
            new MemoryEngine(SystemEnv.create().disk(), new MemoryOptions(false, 1 << 20));
        var batch = engine.batch()) {
      assertThatThrownBy(() -> MetaBatchCodec.apply(ByteBuffer.wrap(new byte[] {9}), batch))
          .hasMessageContainingAll("unknown kind 9", "newer version of Cairn");
    }
  }

  @Test
  void aMembershipChangeOfAnUnknownKindNamesTheCause() {
    assertThatThrownBy(() -> MemberChangeEntry.decode(new byte[] {9}))
        .hasMessageContainingAll("unknown kind 9", "newer version of Cairn");
  }
}
