package dev.cairn.pd.metadata.member;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.pd.metadata.kv.MetaKeys;
import dev.cairn.pd.metadata.kv.MetaNumberCodec;
import dev.cairn.pd.metadata.kv.MetaView;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A read-only view of the cluster id and the PD members, as known to this member. Thread-safe.
public final class Membership {
  private final MetaView view;
  private final long self;
  private final LongSupplier leader;
  private final List<String> peerAddresses;

  /// `self` is this member's id; `leader` supplies the leader's id, or 0 if unknown.
  public Membership(MetaView view, long self, LongSupplier leader) {
    this(view, self, leader, List.of());
  }

  /// With the addresses at which this process's peer port may be reachable.
  public Membership(MetaView view, long self, LongSupplier leader, List<String> peerAddresses) {
    this.peerAddresses = List.copyOf(peerAddresses);
    this.view = view;
    this.self = self;
    this.leader = leader;
  }

  /// The cluster id; 0 until the first leader generates it.
  public long clusterId() {
    return MetaNumberCodec.read(view, MetaKeys.CLUSTER_ID, 0);
  }

  /// The id by which the members recognize each other; 0 until it is known. A recovery replaces
  /// [#clusterId], and a member that misses that must still be able to catch up.
  public long firstClusterId() {
    // Read in this order, as the first id is recorded before the other can change.
    long current = clusterId();
    return MetaNumberCodec.read(view, MetaKeys.FIRST_CLUSTER_ID, current);
  }

  /// The voters.
  public List<Member> voters() {
    return readMembers(MetaKeys.MEMBERS).toList();
  }

  /// The joining members, which replicate the metadata but do not vote yet.
  public List<Member> learners() {
    return readMembers(MetaKeys.LEARNERS).toList();
  }

  /// Voters and learners.
  public List<Member> allMembers() {
    return Stream.concat(readMembers(MetaKeys.MEMBERS), readMembers(MetaKeys.LEARNERS)).toList();
  }

  /// Where this process's peer port may be reachable, which its record may not say yet.
  public List<String> peerAddresses() {
    return peerAddresses;
  }

  /// The Raft groups that `--force-new-cluster` has replaced, with their members' peer addresses.
  Map<Long, List<String>> formerGroups() {
    var groups = new TreeMap<Long, List<String>>();
    for (var entry : view.range(MetaKeys.FORMER_GROUPS, Integer.MAX_VALUE)) {
      var addresses = new String(entry.value(), StandardCharsets.UTF_8);
      groups.put(
          MetaKeys.id(entry.key()),
          addresses.isEmpty() ? List.of() : List.of(addresses.split(",", -1)));
    }
    return groups;
  }

  private Stream<Member> readMembers(KeyRange range) {
    return view.range(range, Integer.MAX_VALUE).stream().map(entry -> Member.decode(entry.value()));
  }

  /// The member with this id, even if removed; null if the id is unknown here.
  public @Nullable Member find(long id) {
    for (var key : List.of(MetaKeys.member(id), MetaKeys.learner(id), MetaKeys.formerMember(id))) {
      byte[] stored = view.get(key);
      if (stored != null) {
        return Member.decode(stored);
      }
    }
    return null;
  }

  /// A committed log index that the member has stored, or 0 if none is recorded.
  public long acknowledgedIndex(long group, long member) {
    return MetaNumberCodec.read(view, MetaKeys.acknowledgedIndex(group, member), 0);
  }

  /// The member's labels, ordered by key.
  public Map<String, String> labels(long id) {
    return MemberLabels.decode(view.get(MetaKeys.memberLabels(id)));
  }

  public Member self() {
    var member = find(self);
    if (member == null) {
      throw new IllegalStateException("no record of this member (id " + self + ") in PD metadata");
    }
    return member;
  }

  /// The leader, or null if it is unknown or has no client URLs yet.
  public @Nullable Member leader() {
    long id = leader.getAsLong();
    return voters().stream()
        .filter(member -> member.id() == id && !member.clientUrls().isEmpty())
        .findFirst()
        .orElse(null);
  }

  /// Whether this member takes itself for the leader. It may have no lease.
  public boolean isLeader() {
    return leader.getAsLong() == self;
  }
}
