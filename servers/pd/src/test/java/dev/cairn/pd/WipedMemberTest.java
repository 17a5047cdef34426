package dev.cairn.pd;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Path;
import kvproto.pdpb.GetMembersRequest;
import kvproto.pdpb.PDGrpc;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// An initial member that starts with its old flags and an emptied or restored data directory.
@Tag("full")
final class WipedMemberTest {
  @AutoClose private final LocalMembers members;

  WipedMemberTest(@TempDir Path dir) {
    members = new LocalMembers(dir);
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

  @Test
  void anOldCopyIsRefusedAfterAllMembersHaveStopped() throws IOException {
    members.startThree();
    var original = members.config("c");
    members.stop("c");
    var copy = members.copy("c");
    members.start(original);
    // The first new record may still have the position at which the member stopped.
    for (int i = 0; i < 2; i++) {
      long before = acknowledgedIndexOfC();
      await().atMost(LocalMembers.TIMEOUT).until(() -> acknowledgedIndexOfC() > before);
    }
    members.stop("a", "b", "c");
    members.start(members.config("a"));

    assertThatThrownBy(() -> PdServer.start(members.env, copy).close())
        .hasMessageContaining("PD 'a' knows that PD 'c' has stored log entries");
    members.start(original);
    members.start(members.config("b"));
    members.awaitMembers("a", "b", "c");
  }

  /// Greets `a` as the running `c` does.
  private long acknowledgedIndexOfC() {
    var c =
        PDGrpc.newBlockingStub(members.peerChannel("c"))
            .withWaitForReady()
            .getMembers(GetMembersRequest.getDefaultInstance());
    var greeting =
        GetMembersRequest.newBuilder()
            .setCairnGroup(c.getCairnGroup())
            .setCairnMember(c.getCairnMember())
            .setCairnIncarnation(c.getCairnIncarnation());
    return PDGrpc.newBlockingStub(members.peerChannel("a"))
        .getMembers(greeting.build())
        .getCairnAcknowledgedIndex();
  }
}
