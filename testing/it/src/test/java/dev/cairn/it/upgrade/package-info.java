/// Clusters of real processes in which a release and this version run together.
@NullMarked
package dev.cairn.it.upgrade;

import org.jspecify.annotations.NullMarked;
