/// Fake gRPC servers for the tests of all modules that call PD.
@NullMarked
package dev.cairn.rpc.testing;

import org.jspecify.annotations.NullMarked;
