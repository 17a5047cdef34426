package dev.cairn.pd.metadata.membership;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.env.Loops;
import dev.cairn.base.env.RandomSource;
import dev.cairn.pd.metadata.kv.MapMetaStore;
import dev.cairn.pd.metadata.kv.MetaBatch;
import dev.cairn.pd.metadata.kv.MetaKeys;
import dev.cairn.pd.metadata.member.Member;
import dev.cairn.pd.metadata.member.Membership;
import dev.cairn.pd.metadata.raft.MemberHealth;
import dev.cairn.pd.metadata.raft.MembershipAdmin;
import dev.cairn.raft.membership.ChangeCalculator;
import dev.cairn.raft.membership.ChangeOutcome;
import dev.cairn.raft.membership.ConfState;
import dev.cairn.raft.membership.MembershipChange;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A fake membership admin whose members' health the test sets; the first member is the leader.
/// Rejects the conf changes that Raft would.
public final class FakeMembershipAdmin implements MembershipAdmin {
  /// Runs everything on the caller's thread.
  public static final Loops.Pool AT_ONCE =
      new Loops.Pool() {
        @Override
        public boolean tryExecute(Runnable task) {
          task.run();
          return true;
        }

        @Override
        public void close() {}
      };

  private static final MemberHealth WELL = new MemberHealth(true, true, 0);

  private final MapMetaStore meta = new MapMetaStore();
  private final Map<Long, MemberHealth> health = new HashMap<>();
  private final Membership membership;
  private final MembershipService membershipService;
  private ConfState configuration;
  private long transferee;
  private boolean leads = true;

  private FakeMembershipAdmin(List<Member> members) {
    var batch = new MetaBatch();
    for (var member : members) {
      batch.put(MetaKeys.member(member.id()), member.encode());
      health.put(member.id(), WELL);
    }
    meta.apply(batch);
    configuration = ConfState.ofVoters(members.stream().mapToLong(Member::id).toArray());
    membership = new Membership(meta, members.getFirst().id(), members.getFirst()::id);
    membershipService = new MembershipService(this, membership, new SequentialIds());
  }

  /// Generates sequential ids from 101.
  private static final class SequentialIds implements RandomSource {
    private long last = 100;

    @Override
    public long nextLong() {
      last++;
      return last;
    }

    @Override
    public int nextInt(int bound) {
      return 0;
    }
  }

  /// A cluster in which all members are healthy.
  public static FakeMembershipAdmin of(Member... members) {
    return new FakeMembershipAdmin(List.of(members));
  }

  public Membership membership() {
    return membership;
  }

  public MembershipService membershipService() {
    return membershipService;
  }

  void setHealth(long member, MemberHealth how) {
    health.put(member, how);
  }

  /// Expires the leader lease.
  void expireLease() {
    leads = false;
  }

  /// The target of the last leader transfer, or 0.
  long transferee() {
    return transferee;
  }

  ConfState configuration() {
    return configuration;
  }

  @Override
  public long groupId() {
    return 7;
  }

  @Override
  public boolean hasLease() {
    return leads;
  }

  @Override
  public void apply(MembershipChange.Kind kind, long member, MetaBatch batch) {
    var outcome = ChangeCalculator.apply(configuration, MembershipChange.simple(kind, member));
    configuration = ((ChangeOutcome.Changed) outcome).configuration();
    meta.apply(batch);
  }

  @Override
  public MemberHealth health(long member) {
    return health.getOrDefault(member, MemberHealth.UNKNOWN);
  }

  @Override
  public void transferLeader(long member) {
    transferee = member;
  }

  @Override
  public byte @Nullable [] get(Key key) {
    return meta.get(key);
  }

  @Override
  public List<Entry> range(KeyRange range, int limit) {
    return meta.range(range, limit);
  }

  @Override
  public void apply(MetaBatch batch) {
    meta.apply(batch);
  }
}
