package dev.cairn.pd;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.cairn.base.env.Loops;
import dev.cairn.net.revocation.RevocationExchange;
import dev.cairn.net.revocation.Revocations;
import dev.cairn.net.revocation.RevokedKeys;
import dev.cairn.pd.metadata.kv.MetaBatch;
import dev.cairn.pd.metadata.kv.MetaKeys;
import dev.cairn.pd.metadata.kv.MetaStore;
import dev.cairn.pd.metadata.member.Membership;
import dev.cairn.rpc.tls.Tls;
import java.util.HashMap;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Keeps a PD member's revoked keys equal to those of the other members and of the metadata.
final class MemberRevocations {
  private MemberRevocations() {}

  /// Starts the exchanges with the other members.
  static RevocationExchange follow(
      Revocations revocations,
      Tls tls,
      Membership membership,
      Loops loops,
      Consumer<Throwable> onFatal) {
    long self = membership.self().id();
    Supplier<List<String>> others =
        () ->
            membership.allMembers().stream()
                .filter(member -> member.id() != self)
                .flatMap(member -> member.clientUrls().stream().limit(1))
                .toList();
    return new RevocationExchange(revocations, tls, others, loops, onFatal);
  }

  /// Merges the leader's keys with the metadata's, which saved metadata includes. Blocks.
  static void merge(Revocations revocations, MetaStore meta) {
    var names = new HashMap<String, String>();
    for (var entry : meta.range(MetaKeys.REVOKED_KEYS, Integer.MAX_VALUE)) {
      names.put(MetaKeys.name(entry.key()), new String(entry.value(), UTF_8));
    }
    var recorded = new RevokedKeys(names);
    revocations.add(recorded);
    var missing = revocations.keys().without(recorded);
    if (!missing.isEmpty()) {
      var batch = new MetaBatch();
      missing
          .names()
          .forEach((key, name) -> batch.put(MetaKeys.revokedKey(key), name.getBytes(UTF_8)));
      meta.apply(batch);
    }
  }
}
