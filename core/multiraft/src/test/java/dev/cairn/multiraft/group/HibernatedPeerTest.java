package dev.cairn.multiraft.group;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.multiraft.transport.GroupMessage;
import dev.cairn.multiraft.transport.GroupMessage.Hibernate.Kind;
import dev.cairn.multiraft.transport.MessageEpoch;
import dev.cairn.multiraft.transport.PeerRef;
import dev.cairn.raft.RaftConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Tests the response to a hibernated peer's stale-peer check.
final class HibernatedPeerTest {
  private static final PeerRef FOLLOWER = new PeerRef(1, 1, false);
  private static final PeerRef REMOVED = new PeerRef(9, 9, false);

  private final List<GroupMessage> sent = new ArrayList<>();

  private GroupActor<String, String> follower() {
    return FakeFollower.create(FOLLOWER, Map.of("admits", false, "stamp", MessageEpoch.ZERO), sent);
  }

  /// Only a leader may tell a peer that it was removed. Without the wake-up, the peer hibernates
  /// forever once its known leader has stepped down (`cairn sim --seed 72000048 --seconds 30
  /// --workload txn`).
  @Test
  void aFormerLeaderWakesARemovedPeerSoThatItContactsOthers() {
    var check =
        new GroupMessage.Hibernate(
            3,
            REMOVED,
            FOLLOWER,
            MessageEpoch.ZERO,
            Kind.CHECK_STALE_PEER,
            6,
            RaftConfig.INITIAL_INDEX);
    follower().receive(new GroupInput.Event<>(new GroupEvent.Hibernate(check)));
    assertThat(sent)
        .singleElement()
        .isInstanceOfSatisfying(
            GroupMessage.Hibernate.class,
            response -> {
              assertThat(response.kind()).isEqualTo(Kind.WAKE_UP);
              assertThat(response.to()).isEqualTo(REMOVED);
            });
  }
}
