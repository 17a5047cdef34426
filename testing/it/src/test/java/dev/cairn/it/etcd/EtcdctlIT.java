package dev.cairn.it.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.cairn.it.cluster.ClusterExtension;
import dev.cairn.it.cluster.Etcdctl;
import dev.cairn.it.cluster.ExternalProgram;
import dev.cairn.it.cluster.Member;
import dev.cairn.it.cluster.RealCluster;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Runs the installed, unmodified `etcdctl` against PD. Each test uses its own keys.
final class EtcdctlIT {
  @RegisterExtension static final ClusterExtension CLUSTER = new ClusterExtension(0);

  @BeforeAll
  static void needsEtcdctl() {
    assumeTrue(
        ExternalProgram.isInstalled("etcdctl"),
        "etcdctl is not installed: apt-get install etcd-client");
  }

  private static Member pd() {
    return CLUSTER.cluster().pd();
  }

  private static Etcdctl etcdctl() {
    return new Etcdctl(pd().address());
  }

  @Test
  void rangesSupportPrefixSortAndRevision() {
    var ctl = etcdctl();
    assertThat(ctl.run("put", "pairs/a", "3")).isEqualTo("OK\n");
    ctl.run("put", "pairs/b", "2");
    ctl.run("put", "pairs/c", "1");
    assertThat(ctl.run("get", "pairs/a")).isEqualTo("pairs/a\n3\n");
    assertThat(ctl.run("get", "pairs/", "--prefix", "--sort-by=VALUE", "--print-value-only"))
        .isEqualTo("1\n2\n3\n");
    assertThat(
            ctl.run("get", "pairs/", "--prefix", "--sort-by=KEY", "--order=DESCEND", "--limit=1"))
        .isEqualTo("pairs/c\n1\n");
    long revision = revision();
    ctl.run("put", "pairs/a", "4");
    assertThat(ctl.run("get", "pairs/a", "--rev=" + revision)).isEqualTo("pairs/a\n3\n");
    assertThat(ctl.run("del", "pairs/a", "pairs/c", "--prev-kv"))
        .isEqualTo("2\npairs/a\n4\npairs/b\n2\n");
    assertThat(ctl.run("get", "pairs/", "--prefix", "--keys-only").strip()).isEqualTo("pairs/c");
  }

  @Test
  void aTransactionRunsExactlyOneBranch() {
    var txn = "create(\"txn/a\") = \"0\"\n\nput txn/a mine\n\nget txn/a\n\n";
    assertThat(etcdctl().runWithInput(txn, "txn")).isEqualTo("SUCCESS\n\nOK\n");
    assertThat(etcdctl().runWithInput(txn, "txn")).isEqualTo("FAILURE\n\ntxn/a\nmine\n");
  }

  @Test
  void aWatchReplaysHistoryThenStreamsEvents() {
    var ctl = etcdctl();
    ctl.run("put", "watch/a", "1");
    long revision = revision();
    ctl.run("put", "watch/a", "2");
    try (var watch = ctl.start("watch", "watch/", "--prefix", "--prev-kv", "--rev=" + revision)) {
      watch.awaitOutput("PUT\nwatch/a\n1\nwatch/a\n2\n");
      ctl.run("del", "watch/a");
      watch.awaitOutput("DELETE\nwatch/a\n2\nwatch/a\n\n");
    }
  }

  @Test
  void aWatchReportsProgressOnRequest() {
    try (var watch = etcdctl().start("watch", "--interactive")) {
      watch.send("watch progress\n");
      RealCluster.awaiting("the watch")
          .until(() -> {
            etcdctl().run("put", "progress", "made");
            return watch.output().contains("made");
          });
      watch.send("progress\n");
      watch.awaitOutput("progress notify: ");
    }
  }

  @Test
  void aLeaseKeepsItsKeysUntilItExpiresOrIsRevoked() {
    var ctl = etcdctl();
    // Each lease must outlast the start of the next etcdctl, even on a busy machine.
    var kept = grant(10);
    try (var keeper = ctl.start("lease", "keep-alive", kept)) {
      keeper.awaitOutput("keepalived with TTL(10)");
      ctl.run("put", "lease/kept", "", "--lease=" + kept);
      var lease = grant(10);
      ctl.run("put", "lease/short", "", "--lease=" + lease);
      RealCluster.awaiting("the short lease expires")
          .until(() -> ctl.run("get", "lease/short").isEmpty());
      assertThat(ctl.run("lease", "timetolive", lease)).contains("already expired");
      assertThat(ctl.run("lease", "timetolive", kept, "--keys")).contains("lease/kept");
      assertThat(ctl.run("lease", "list")).contains(kept).doesNotContain(lease);
    }
    var revoked = grant(1000);
    ctl.run("put", "lease/revoked", "", "--lease=" + revoked);
    assertThat(ctl.run("lease", "revoke", revoked)).contains("revoked");
    assertThat(ctl.run("get", "lease/revoked")).isEmpty();
    assertThat(ctl.fail("lease", "revoke", revoked)).contains("requested lease not found");
  }

  @Test
  void theNextCandidateIsElectedWhenTheLeaderResigns() {
    try (var first = etcdctl().start("elect", "election", "first")) {
      first.awaitOutput("first");
      try (var second = etcdctl().start("elect", "election", "second");
          var listener = etcdctl().start("elect", "election", "--listen")) {
        listener.awaitOutput("first");
        RealCluster.awaiting("two candidates")
            .until(() -> etcdctl().run("get", "election/", "--prefix").lines().count() == 4);
        assertThat(second.output()).isEmpty();
        first.stop(RealCluster.DEADLINE);
        second.awaitOutput("second");
        listener.awaitOutput("second");
      }
    }
  }

  @Test
  void aLockIsHeldByOneAtATime() {
    try (var holder = etcdctl().start("lock", "door")) {
      holder.awaitOutput("door/");
      try (var next = etcdctl().start("lock", "door", "echo", "inside")) {
        RealCluster.awaiting("a second client waits for the lock")
            .until(() ->
                etcdctl().run("get", "door/", "--prefix", "--keys-only").contains("\n\ndoor/"));
        assertThat(next.output()).isEmpty();
        holder.stop(RealCluster.DEADLINE);
        next.awaitOutput("inside");
      }
    }
  }

  @Test
  void memberListHealthAndStatusAreServed() {
    assertThat(etcdctl().run("member", "list"))
        .contains("started, pd, ")
        .contains("http://" + pd().address());
    assertThat(etcdctl().run("endpoint", "health")).contains("is healthy");
    assertThat(etcdctl().run("endpoint", "status")).contains(pd().address()).contains("true");
    assertThat(etcdctl().fail("member", "add", "x", "--peer-urls=http://127.0.0.1:1"))
        .contains("etcdserver: given member URLs are invalid");
  }

  @Test
  void compactedRevisionsAreUnreadableAndDataSurvivesAKill() {
    var ctl = etcdctl();
    ctl.run("put", "kept/a", "1");
    long old = revision();
    ctl.run("put", "kept/a", "2");
    assertThat(ctl.run("compaction", "" + revision())).contains("compacted revision");
    assertThat(ctl.fail("get", "kept/a", "--rev=" + old))
        .contains("etcdserver: mvcc: required revision has been compacted");
    assertThat(ctl.fail("get", "kept/a", "--rev=1000000000"))
        .contains("etcdserver: mvcc: required revision is a future revision");
    var lease = grant(1000);
    ctl.run("put", "kept/b", "3", "--lease=" + lease);
    pd().process().kill();
    CLUSTER.cluster().start();
    assertThat(ctl.run("get", "kept/", "--prefix")).isEqualTo("kept/a\n2\nkept/b\n3\n");
    assertThat(ctl.run("lease", "timetolive", lease, "--keys")).contains("kept/b");
  }

  /// The current revision.
  private static long revision() {
    var status = etcdctl().run("get", "nothing", "--write-out=json");
    var found = Pattern.compile("\"revision\":(\\d+)").matcher(status);
    assertThat(found.find()).as(status).isTrue();
    return Long.parseLong(found.group(1));
  }

  /// Grants a lease and returns its id in `etcdctl`'s format.
  private static String grant(int seconds) {
    var output = etcdctl().run("lease", "grant", "" + seconds);
    var found = Pattern.compile("lease (\\w+) granted").matcher(output);
    assertThat(found.find()).as(output).isTrue();
    return found.group(1);
  }
}
