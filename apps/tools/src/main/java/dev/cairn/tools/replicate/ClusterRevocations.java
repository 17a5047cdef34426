package dev.cairn.tools.replicate;

import dev.cairn.net.revocation.RevokedKeys;
import java.util.List;
import java.util.Optional;

/// The revoked keys of one cluster. Its methods block, and throw `CairnException`.
public interface ClusterRevocations extends AutoCloseable {
  /// Those that PD has. Empty if it asks for no certificates.
  Optional<RevokedKeys> list();

  /// Sends `keys` to every server. Returns why some have not confirmed; those also ask PD.
  List<String> add(RevokedKeys keys);

  @Override
  void close();
}
