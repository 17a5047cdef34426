/// A whole cluster inside a JVM, for tests. Start with [dev.cairn.embedded.EmbeddedCluster], or
/// with [dev.cairn.embedded.CairnCluster] for JUnit.
@NullMarked
package dev.cairn.embedded;

import org.jspecify.annotations.NullMarked;
