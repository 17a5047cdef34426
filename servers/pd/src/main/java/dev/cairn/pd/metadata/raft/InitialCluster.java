package dev.cairn.pd.metadata.raft;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.cairn.base.bytes.Crc64;
import dev.cairn.base.env.Disk;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.engine.Engine;
import dev.cairn.engine.raftlog.RaftLog;
import dev.cairn.pd.metadata.kv.MetaBatch;
import dev.cairn.pd.metadata.kv.MetaKeys;
import dev.cairn.pd.metadata.member.Member;
import java.util.List;
import java.util.SortedMap;

/// Bootstraps an initial member from `--initial-cluster`. Every initial member derives the same
/// state from the same list, independently. After that the list only suggests addresses. Later
/// members start from a [JoinState].
///
/// Ids are hashes of names and URLs, so the initial members agree on them without communicating,
/// and members of different clusters reject each other's messages.
///
/// @param name this member's name
/// @param peerUrls the peer URL of each initial member by name; an empty URL for a standalone PD
public record InitialCluster(String name, SortedMap<String, String> peerUrls) {
  private static final long ID_MASK = Long.MAX_VALUE;

  /// Returns this member's identity, bootstrapping the storage if it is empty. Throws
  /// [CairnException] if the storage belongs to another member or to a removed one.
  public MemberIdentity loadOrBootstrap(Engine engine, RaftLog log, Disk disk) {
    var stored = MemberIdentity.read(engine, name);
    if (stored != null) {
      return stored;
    }
    if (!peerUrls.containsKey(name)) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID,
          "--initial-cluster does not include this member's name '%s'; it lists %s"
              .formatted(name, peerUrls.keySet()));
    }
    var identity = new MemberIdentity(groupId(), memberId(name));
    identity.write(engine);
    new ReplicaStorage(engine, log, disk)
        .bootstrap(identity.group(), MetaBatchCodec.encode(initialMembers()));
    return identity;
  }

  private MetaBatch initialMembers() {
    var batch = new MetaBatch();
    peerUrls.forEach((memberName, url) -> {
      var urls = url.isEmpty() ? List.<String>of() : List.of(url);
      batch.put(
          MetaKeys.member(memberId(memberName)),
          new Member(memberId(memberName), memberName, urls).encode());
    });
    return batch;
  }

  private long memberId(String member) {
    return hash(member + " " + peerUrls.get(member));
  }

  private long groupId() {
    return hash(peerUrls.toString());
  }

  private static long hash(String text) {
    var crc = new Crc64();
    crc.update(text.getBytes(UTF_8));
    return Math.max(1, crc.value() & ID_MASK);
  }
}
