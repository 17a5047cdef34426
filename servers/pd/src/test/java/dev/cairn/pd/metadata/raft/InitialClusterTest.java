package dev.cairn.pd.metadata.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.base.env.Env;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.engine.Engine;
import dev.cairn.engine.raftlog.RaftLog;
import dev.cairn.engine.raftlog.segment.SegmentRaftLog;
import dev.cairn.engine.raftlog.segment.SegmentRaftLogConfig;
import dev.cairn.engine.rocks.RocksEngine;
import dev.cairn.engine.rocks.RocksOptions;
import dev.cairn.pd.metadata.kv.EngineView;
import dev.cairn.pd.metadata.member.Member;
import dev.cairn.pd.metadata.member.Membership;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class InitialClusterTest {
  private static final Map<String, String> THREE =
      Map.of("a", "http://one:2380", "b", "http://two:2380", "c", "http://three:2380");

  private final Env env = SystemEnv.create();
  @TempDir private Path dir;

  private <T> T withStorage(String directory, BiFunction<Engine, RaftLog, T> work) {
    try (var engine = RocksEngine.open(dir.resolve(directory), RocksOptions.withoutWal());
        var log =
            SegmentRaftLog.open(
                env.disk(), dir.resolve(directory + "-raft"), SegmentRaftLogConfig.defaults())) {
      return work.apply(engine, log);
    }
  }

  private MemberIdentity open(String directory, String name, Map<String, String> initialMembers) {
    var founding = new InitialCluster(name, new TreeMap<>(initialMembers));
    return withStorage(
        directory, (engine, log) -> founding.loadOrBootstrap(engine, log, env.disk()));
  }

  private List<Member> members(String directory, MemberIdentity identity) {
    return withStorage(
        directory,
        (engine, _) -> new Membership(new EngineView(engine), identity.self(), () -> 0).voters());
  }

  @Test
  void initialMembersAgreeWithoutCommunicating() {
    var a = open("a", "a", THREE);
    var b = open("b", "b", THREE);
    assertThat(a.group()).isEqualTo(b.group());
    assertThat(members("a", a)).isEqualTo(members("b", b)).hasSize(3);
    assertThat(a.self()).isNotEqualTo(b.self());
  }

  @Test
  void anotherClustersMembersAreOfAnotherGroup() {
    var elsewhere = new TreeMap<>(THREE);
    elsewhere.put("c", "http://four:2380");
    assertThat(open("a", "a", THREE).group()).isNotEqualTo(open("b", "a", elsewhere).group());
  }

  @Test
  void storedStateOverridesTheInitialCluster() {
    var before = open("a", "a", THREE);
    assertThat(open("a", "a", Map.of("a", ""))).isEqualTo(before);
    assertThat(members("a", before))
        .extracting(Member::name)
        .containsExactlyInAnyOrder("a", "b", "c");
  }

  @Test
  void aDirectoryOfAnotherMemberIsRefused() {
    open("a", "a", THREE);
    assertThatThrownBy(() -> open("a", "b", THREE))
        .hasMessageContaining("belongs to PD member 'a'")
        .hasMessageContaining("named 'b'");
  }

  @Test
  void memberMissingFromTheInitialClusterIsRejected() {
    assertThatThrownBy(() -> open("d", "d", THREE))
        .hasMessageContaining("does not include this member's name");
    assertThat(members("d", open("d", "a", THREE))).hasSize(3);
  }
}
