/// Fixture for an architecture rule.
@NullMarked
package dev.cairn.testkit.architecture.broken.libraries.multiraft.transport.grpc;

import org.jspecify.annotations.NullMarked;
