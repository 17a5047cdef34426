/// Programs that run on the class path of Apache Ratis, and so cannot use other Cairn code.
@NullMarked
package dev.cairn.benchmarks.ratis;

import org.jspecify.annotations.NullMarked;
