package dev.cairn.pd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.net.port.FreePorts;
import dev.cairn.pd.LocalMembers.Urls;
import dev.cairn.pd.config.PdConfig;
import dev.cairn.pd.metadata.member.Member;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// PD members that come back at other addresses, and copies of their data directories.
@Tag("full")
final class AddressChangeTest {
  @AutoClose private final LocalMembers members;

  AddressChangeTest(@TempDir Path dir) {
    members = new LocalMembers(dir);
  }

  private void assertRefusedAsCopy(PdConfig copy) {
    assertThatThrownBy(() -> PdServer.start(members.env, copy).close())
        .hasMessageContainingAll("is already running at", "is a copy of its data directory");
  }

  @Test
  void allMembersMoveThenOneMovesAloneThenTwoSwap() {
    members.startThree();
    long cluster = members.server("a").clusterId();
    var stale = members.config("a").initialCluster();
    members.stop("a", "b", "c");
    members.startThree();

    members.stop("c");
    members.start(members.config("c", Urls.free(), stale, ""));
    members.awaitMembers("a", "b", "c");

    var a = members.urls("a");
    var b = members.urls("b");
    members.stop("a", "b", "c");
    members.start(members.config("a", b, stale, ""));
    members.start(members.config("b", a, stale, ""));
    members.start(members.config("c"));
    members.awaitMembers("a", "b", "c");
    assertThat(members.server("c").clusterId()).isEqualTo(cluster);
  }

  @Test
  void aMemberThatJoinedFindsTheOthersThroughItsJoinFlag() {
    for (int start = 0; start < 2; start++) {
      var a = Urls.free();
      members.start(members.config("a", a, "", ""));
      members.start(members.config("b", Urls.free(), "", a.client()));
      members.awaitMembers("a", "b");
      members.stop("a", "b");
    }
  }

  @Test
  void aCopyIsRefusedWhileTheOriginalRunsAtAnAddressThatTheCopyDoesNotKnow() throws IOException {
    members.startThree();
    members.stop("c");
    var copy = members.copy("c");
    members.start(members.config("c"));
    members.awaitMembers("a", "b", "c");
    assertRefusedAsCopy(copy);

    members.stop("c");
    members.start(members.config("c", Urls.free(), "", ""));
    members.awaitMembers("a", "b", "c");
    assertRefusedAsCopy(copy);
    members.awaitMembers("a", "b", "c");
    assertThat(members.server("c").failure().toCompletableFuture()).isNotDone();
  }

  @Test
  void aSoleMemberMovesAndItsCopyIsRefused() throws IOException {
    for (var peerUrl : List.of(FreePorts.nextUrl(), FreePorts.nextUrl())) {
      members.start(members.config("a", new Urls(FreePorts.nextUrl(), peerUrl), "", ""));
      members.awaitMembers("a");
      members.stop("a");
    }
    members.start(members.config("alone", new Urls(FreePorts.nextUrl(), ""), "", ""));
    members.stop("alone");
    var copy = members.copy("alone");
    members.start(members.config("alone"));
    assertRefusedAsCopy(copy);
  }

  @Test
  void everyEntryOfInitialClusterThatDiffersFromTheMetadataIsReported() {
    var stored =
        List.of(
            new Member(1, "a", List.of("http://a:1")), new Member(2, "b", List.of("http://b:1")));
    var peers =
        new PdPeers(
            PdConfig.defaults()
                .with("initial-cluster", "a=http://a:1,b=http://moved:1,x=http://x:1"));
    assertThat(peers.mismatches(stored))
        .satisfiesExactly(
            moved -> assertThat(moved).contains("'b' at http://moved:1", "http://b:1"),
            unknown -> assertThat(unknown).contains("'x', which is not a member", "--join"));
  }
}
