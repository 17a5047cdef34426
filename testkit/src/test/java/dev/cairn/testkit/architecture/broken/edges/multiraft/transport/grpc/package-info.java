/// Breaks a law.
@NullMarked
package dev.cairn.testkit.architecture.broken.edges.multiraft.transport.grpc;

import org.jspecify.annotations.NullMarked;
