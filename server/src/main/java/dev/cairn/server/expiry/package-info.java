/// Background deletion of raw pairs whose TTL has expired. Start at
/// [dev.cairn.server.expiry.TtlChecker].
@NullMarked
package dev.cairn.server.expiry;

import org.jspecify.annotations.NullMarked;
