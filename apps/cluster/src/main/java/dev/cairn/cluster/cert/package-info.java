/// A certificate authority in a directory.
@NullMarked
package dev.cairn.cluster.cert;

import org.jspecify.annotations.NullMarked;
