/// The device gateway, a program on the public client (docs/operate/gateway.md).
///
/// A `source` turns messages into readings with the `mapping`, and queues them. The writer in
/// `storage` stores them, and only then has them acknowledged. Start at
/// [dev.cairn.gateway.Gateway].
@NullMarked
package dev.cairn.gateway;

import org.jspecify.annotations.NullMarked;
