package dev.cairn.pd.metadata.raft;

import dev.cairn.base.bytes.Key;
import dev.cairn.fuzz.Decoder;
import dev.cairn.fuzz.Samples;
import dev.cairn.pd.metadata.kv.MetaBatch;
import dev.cairn.pd.metadata.member.Member;
import dev.cairn.raft.membership.MembershipChange;
import java.nio.ByteBuffer;
import java.util.List;

/// The entries of PD's Raft log, whose format its snapshots share, and its replica's records.
public final class PdEntryDecoders {
  private PdEntryDecoders() {}

  public static List<Decoder> all() {
    byte[] changes =
        MetaBatchCodec.encode(new MetaBatch().put(Key.of("key"), 7).delete(Key.of("other")));
    var member = new Member(1, "pd", List.of("http://127.0.0.1:2380"));
    return List.of(
        new Decoder("pd-entry", List.of(changes), input -> apply(ByteBuffer.wrap(input))),
        new Decoder(
            "pd-member-change",
            List.of(MemberChangeEntry.encode(MembershipChange.Kind.ADD_VOTER, 1, changes)),
            input -> apply(MemberChangeEntry.decode(input).changes())),
        new Decoder(
            "pd-applied", List.of(AppliedPosition.INITIAL.encode()), AppliedPosition::decode),
        new Decoder("pd-member", List.of(member.encode()), Member::decode));
  }

  private static void apply(ByteBuffer changes) {
    try (var engine = Samples.engine();
        var batch = engine.batch()) {
      MetaBatchCodec.apply(changes, batch);
    }
  }
}
