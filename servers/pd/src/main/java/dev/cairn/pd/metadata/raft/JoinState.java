package dev.cairn.pd.metadata.raft;

import dev.cairn.base.env.Disk;
import dev.cairn.engine.Engine;
import dev.cairn.engine.raftlog.RaftLog;
import dev.cairn.pd.metadata.kv.MetaBatch;
import dev.cairn.pd.metadata.kv.MetaKeys;
import dev.cairn.pd.metadata.member.Member;
import java.util.List;

/// The initial state that the leader sends to a joining member. It holds only the membership; the
/// rest of the metadata follows as a snapshot.
///
/// @param group the Raft group id
/// @param self the new member's id
/// @param members the voters
/// @param learners the learners, including the new member
public record JoinState(long group, long self, List<Member> members, List<Member> learners) {
  public JoinState {
    members = List.copyOf(members);
    learners = List.copyOf(learners);
  }

  /// Initializes empty storage, durably: after a crash the member restarts with this identity.
  public MemberIdentity initializeStorage(Engine engine, RaftLog log, Disk disk) {
    var identity = new MemberIdentity(group, self);
    identity.write(engine);
    var batch = new MetaBatch();
    members.forEach(member -> batch.put(MetaKeys.member(member.id()), member.encode()));
    learners.forEach(member -> batch.put(MetaKeys.learner(member.id()), member.encode()));
    new ReplicaStorage(engine, log, disk).initializeForJoin(MetaBatchCodec.encode(batch));
    return identity;
  }
}
