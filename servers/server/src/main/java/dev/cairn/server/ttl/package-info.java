/// Background deletion of raw pairs whose TTL has expired. Start at
/// [dev.cairn.server.ttl.TtlChecker].
@NullMarked
package dev.cairn.server.ttl;

import org.jspecify.annotations.NullMarked;
