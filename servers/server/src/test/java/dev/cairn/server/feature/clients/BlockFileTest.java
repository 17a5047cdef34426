package dev.cairn.server.feature.clients;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.env.SystemEnv;
import dev.cairn.net.access.BlockFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class BlockFileTest {
  @TempDir private Path dir;

  @Test
  void savedBlocksAreInForceBeforePdHasAnswered() throws IOException {
    var file = BlockFile.in(SystemEnv.create().disk(), dir);
    assertThat(file.read()).isEqualTo(BlockFile.Contents.NONE);
    var blocks = new Blocks(Set.of(" büro=1@::1", "reports"), Map.of(7, "'shop' is archived"));
    file.write(new BlockFile.Contents(blocks.clients(), blocks.keyspaces()));

    assertThat(new BlockFollower(file, () -> {}).current()).isEqualTo(blocks);
  }
}
