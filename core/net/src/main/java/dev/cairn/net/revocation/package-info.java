/// Stores and distributes the revoked keys, which `rpc.tls` enforces.
///
/// The set only grows, so any two copies merge by union, without revisions or a quorum. Start with
/// [dev.cairn.net.revocation.Revocations].
@NullMarked
package dev.cairn.net.revocation;

import org.jspecify.annotations.NullMarked;
