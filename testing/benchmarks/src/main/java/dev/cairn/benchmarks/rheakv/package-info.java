/// Programs that run on the class path of RheaKV, and so cannot use other Cairn code.
@NullMarked
package dev.cairn.benchmarks.rheakv;

import org.jspecify.annotations.NullMarked;
