/// An in-process cluster of stores with real engines and Raft logs, direct message delivery and a
/// fake PD. It tests `store` and `multiraft` through their public APIs.
@NullMarked
package dev.cairn.testkit.cluster;

import org.jspecify.annotations.NullMarked;
