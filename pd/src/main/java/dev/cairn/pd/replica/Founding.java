package dev.cairn.pd.replica;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.cairn.base.bytes.Crc64;
import dev.cairn.base.env.Disk;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.engine.Engine;
import dev.cairn.engine.raftlog.RaftLog;
import dev.cairn.pd.member.Member;
import dev.cairn.pd.meta.MetaBatch;
import dev.cairn.pd.meta.MetaKeys;
import java.util.List;
import java.util.SortedMap;

/// Bootstraps an initial member from `--initial-cluster`. Every initial member derives the same
/// state from the same list, independently. After that the stored state takes precedence over the
/// list. Later members start from an [Enrolment].
///
/// Ids are hashes of names and URLs, so the initial members agree on them without communicating,
/// and members of different clusters reject each other's messages.
///
/// @param name this member's name
/// @param peerUrls the peer URL of each initial member by name; an empty URL for a standalone PD
public record Founding(String name, SortedMap<String, String> peerUrls) {
  private static final long ID_MASK = Long.MAX_VALUE;

  /// Returns this member's identity, bootstrapping the storage if it is empty. Throws
  /// [CairnException] if the storage belongs to another member or to a removed one.
  public Identity open(Engine engine, RaftLog log, Disk disk) {
    var known = Identity.read(engine, name);
    if (known != null) {
      return known;
    }
    if (!peerUrls.containsKey(name)) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID,
          "--initial-cluster does not include this member's name '%s'; it lists %s"
              .formatted(name, peerUrls.keySet()));
    }
    var identity = new Identity(group(), id(name));
    identity.write(engine);
    new Memory(engine, log, disk).found(identity.group(), Changes.encode(founders()));
    return identity;
  }

  private MetaBatch founders() {
    var batch = new MetaBatch();
    peerUrls.forEach((one, url) -> {
      var urls = url.isEmpty() ? List.<String>of() : List.of(url);
      batch.put(MetaKeys.member(id(one)), new Member(id(one), one, urls).encode());
    });
    return batch;
  }

  private long id(String member) {
    return hash(member + " " + peerUrls.get(member));
  }

  private long group() {
    return hash(peerUrls.toString());
  }

  private static long hash(String text) {
    var crc = new Crc64();
    crc.update(text.getBytes(UTF_8));
    return Math.max(1, crc.value() & ID_MASK);
  }
}
