package dev.cairn.pd;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// An initial member that starts with its old flags and an emptied data directory.
@Tag("full")
final class WipedMemberTest {
  private final LocalMembers members;

  WipedMemberTest(@TempDir Path dir) {
    members = new LocalMembers(dir);
  }

  @AfterEach
  void stop() {
    members.close();
  }

  /// Without a leader, no heartbeat shows the member what it has acknowledged.
  @Test
  void itIsRefusedAtEveryStartAlsoWithoutALeader() throws IOException {
    members.startThree();
    var wiped = members.config("c");
    members.stop("b", "c");
    members.env.disk().deleteRecursively(wiped.dataDir());

    for (int start = 0; start < 2; start++) {
      assertThatThrownBy(() -> PdServer.start(members.env, wiped).close())
          .hasMessageContaining("PD 'a' knows that PD 'c' has run before");
    }
  }
}
