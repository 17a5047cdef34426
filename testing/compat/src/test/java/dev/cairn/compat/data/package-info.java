/// Data directories of a released version, and the format level, with real servers in one JVM.
@NullMarked
package dev.cairn.compat.data;

import org.jspecify.annotations.NullMarked;
