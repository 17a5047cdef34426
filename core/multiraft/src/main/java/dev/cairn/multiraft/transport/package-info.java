/// Messages between stores, and the [dev.cairn.multiraft.transport.Transport] interface that sends
/// them. The `grpc` subpackage implements it.
@NullMarked
package dev.cairn.multiraft.transport;

import org.jspecify.annotations.NullMarked;
